package tester

import (
	"bufio"
	"os"
	"os/exec"
	"strings"
)

// Start starts a program in src/main, as the tester of 2026 does, and returns its first line. It never ends it.
func Start(program string) string {
	folder, _ := os.Getwd()
	server := exec.Command(folder[:strings.LastIndex(folder, "src")] + "src/main/" + program)
	server.Stderr = os.Stderr
	output, _ := server.StdoutPipe()
	if err := server.Start(); err != nil {
		panic(err)
	}
	line, _ := bufio.NewReader(output).ReadString('\n')
	return line
}
