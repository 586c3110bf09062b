//go:build wasip1
// +build wasip1

package main

// sourceMap is the JSON of lab/formats/recording/source-map.ts. The build generates this file.
const sourceMap = "{}"
