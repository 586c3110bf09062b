package tester

import "fmt"

// Students call the Annotate functions to add labels to the course's visualisation of a test run. These
// replacements print the labels to the node's output.

func Annotate(tag, short, details string) { fmt.Println("annotation:", tag, short, details) }

func AnnotateInfo(short, details string) { Annotate("info", short, details) }

func AnnotateInterval(tag string, _ int64, short, details string) { Annotate(tag, short, details) }

func AnnotateIntervalColor(tag string, _ int64, short, details, _ string) {
	Annotate(tag, short, details)
}

func AnnotatePointColor(tag, short, details, _ string) { Annotate(tag, short, details) }

func AnnotateContinuous(tag, short, details string) { Annotate(tag, short, details) }

func AnnotateContinuousColor(tag, short, details, _ string) { Annotate(tag, short, details) }

func AnnotateContinuousEnd(_ string) {}

func GetAnnotateTimestamp() int64 { return 0 }

func GetAnnotatorTimestamp() int64 { return 0 }

func AnnotatePoint(tag, short, details string) { Annotate(tag, short, details) }

func AnnotateInfoInterval(_ int64, short, details string) { AnnotateInfo(short, details) }

func PostAnnotatorInfoInterval(_ int64, short, details string) { AnnotateInfo(short, details) }

func AnnotateCheckerBegin(details string) { Annotate("checker", "begin", details) }

func AnnotateCheckerEnd(short, details, _ string) { Annotate("checker", short, details) }

func AnnotateCheckerSuccess(short, details string) { Annotate("checker", short, details) }

func AnnotateCheckerNeutral(short, details string) { Annotate("checker", short, details) }

func AnnotateCheckerFailure(short, details string) { Annotate("checker", short, details) }

func AnnotateCheckerFailureBeforeExit(short, details string) { Annotate("checker", short, details) }
