package main

import (
	"fmt"
	"os"
	"time"
)

func main() {
	fmt.Println("server", os.Getpid(), "of user", os.Getuid())
	time.Sleep(15 * time.Minute)
}
