#!/bin/sh
# Prints a checksum of the files that decide what a checkout installs. The Makefile writes it into its stamps in
# node_modules. Unlike the files' times, it stays the same in a copy of the checkout.
set -eu
cd "${0%/*}/.."
cat package-lock.json package.json lab/cli/pinned-node.json | cksum
