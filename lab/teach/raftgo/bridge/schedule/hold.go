package schedule

import "time"

// A longer stall could trip a solution's own watchdog, which no busy machine does.
const holdMax = time.Second

var held []chan bool

// Hold blocks the goroutine until Resume is called, or for holdMax.
func Hold() {
	wake := make(chan bool, 2)
	held = append(held, wake)
	defer time.AfterFunc(holdMax, func() { wake <- true }).Stop()
	<-wake
}

// Resume wakes all goroutines that are held.
func Resume() {
	for _, wake := range held {
		wake <- true
	}
	held = nil
}
