// Package contract implements the HTTP API of docs/reference/contract.md for any node written in Go.
package contract

import (
	"encoding/json"
	"io"
	"mime"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"
)

const (
	keyBytesMax   = 256
	valueBytesMax = 64 << 10
	// The body limit leaves room for the two values of a compare-and-set, even if JSON escapes each of their
	// bytes as six characters.
	bodyBytesMax = 1 << 20
)

var keyPattern = regexp.MustCompile(`^[A-Za-z0-9._-]+$`)

// A Node executes client requests. Every error that it returns must be of type Problem.
type Node interface {
	Submit(Command) (json.RawMessage, error) // returns the response body
	Status() interface{}
}

// An AdminHandler serves a route that requires the cluster token. It returns the HTTP status.
type AdminHandler func(*Request) (int, error)

// A Handler serves the client API.
type Handler struct {
	Node        Node
	Token       string
	AdminRoutes map[string]AdminHandler // by path: "leader", "snapshot"
}

// A Problem is an error response. Its type tells the lab whether the request may have taken effect.
type Problem struct {
	Status int     `json:"status"`
	Type   string  `json:"type"`
	Title  string  `json:"title"`
	Leader *string `json:"leader"`
}

func (p Problem) Error() string { return p.Title }

// NotLeader returns the error for a request that was definitely not appended to the log. The leader argument
// is nil if the leader is unknown.
func NotLeader(node string, leader *string) error {
	return Problem{503, "not-leader", node + " is not the leader", leader}
}

// Maybe returns the error for a request that may have been appended, so its outcome is unknown.
func Maybe() error { return Problem{504, "maybe", "the request may or may not take effect", nil} }

func BadRequest(title string) error { return Problem{400, "bad-request", title, nil} }

func (h Handler) ServeHTTP(writer ResponseWriter, request *Request) {
	status, body, err := h.route(request)
	kind := "application/json"
	if err != nil {
		status, kind, body = err.(Problem).Status, "application/problem+json", err
	}
	writer.Header().Set("Content-Type", kind)
	writer.WriteHeader(status)
	writer.Write(TextOf(body))
}

func (h Handler) route(request *Request) (int, interface{}, error) {
	path := strings.Split(request.URL.EscapedPath(), "/")[1:]
	method := strings.Replace(request.Method, "HEAD", "GET", 1) // net/http omits the body for HEAD
	route := path[0]
	if route == "registers" && len(path) > 1 {
		route = strings.Join(append([]string{"registers", "KEY"}, path[2:]...), "/")
	} else if len(path) > 1 {
		route = ""
	}
	admin := h.AdminRoutes[route]
	switch method + " " + route {
	case "GET status":
		return 200, h.Node.Status(), nil
	case "GET registers/KEY", "PUT registers/KEY", "POST registers/KEY/cas":
		command, err := commandOf(method, path[1], request)
		if err != nil {
			return 0, nil, err
		}
		response, err := h.Node.Submit(command)
		return 200, response, err
	case "POST " + route:
		if admin == nil {
			break
		}
		if request.Header.Get("Authorization") != "Bearer "+h.Token {
			return 0, nil, Problem{401, "unauthorized", "the cluster's token is missing or wrong", nil}
		}
		status, err := admin(request)
		return status, struct{}{}, err
	}
	if admin != nil || route == "status" || route == "registers/KEY" || route == "registers/KEY/cas" {
		return 0, nil, Problem{405, "method-not-allowed", "this route does not support " + request.Method, nil}
	}
	return 0, nil, Problem{404, "not-found", "there is no such route", nil}
}

func commandOf(method, escapedKey string, request *Request) (Command, error) {
	key, err := url.PathUnescape(escapedKey)
	if err != nil || len(key) > keyBytesMax || !keyPattern.MatchString(key) || key == "." || key == ".." {
		return Command{}, BadRequest("a key must be 1 to 256 characters from A-Z a-z 0-9 . _ -, and not . or ..")
	}
	if method == "GET" {
		return Command{Do: "get", Key: key}, nil
	}
	command, to, names := Command{Do: "put", Key: key}, "value", []string{"value"}
	if method == "POST" {
		command.Do, to, names = "cas", "to", []string{"from", "to"}
	}
	fields, err := FieldsOf(request, names...)
	if err != nil {
		return Command{}, err
	}
	command.From, command.To = fields["from"], fields[to]
	if command.To == nil {
		return Command{}, BadRequest(to + " must be a string")
	}
	if header := request.Header.Get("Idempotency-Key"); header != "" {
		slash := strings.LastIndex(header, "/")
		number, err := strconv.Atoi(header[slash+1:])
		if slash < 1 || err != nil || number < 0 {
			return Command{}, BadRequest("Idempotency-Key must be a client's name, a slash and a number")
		}
		command.Client, command.Number = header[:slash], number
	}
	return command, nil
}

// FieldsOf parses a JSON body that must have exactly these fields, each a string or null.
func FieldsOf(request *Request, names ...string) (map[string]*string, error) {
	kind, parameters, _ := mime.ParseMediaType(request.Header.Get("Content-Type"))
	if charset := parameters["charset"]; kind != "application/json" || charset != "" && !strings.EqualFold(charset, "utf-8") {
		return nil, Problem{415, "unsupported-media-type", "the body must be application/json", nil}
	}
	body, err := io.ReadAll(io.LimitReader(request.Body, bodyBytesMax+1))
	if len(body) > bodyBytesMax {
		return nil, Problem{413, "too-large", "the body must be at most 1 MiB long", nil}
	}
	var fields map[string]*string
	if err != nil || !utf8.Valid(body) || json.Unmarshal(body, &fields) != nil || len(fields) != len(names) {
		return nil, BadRequest("the body must be an object with " + strings.Join(names, " and "))
	}
	for _, name := range names {
		value, ok := fields[name]
		if !ok {
			return nil, BadRequest(name + " is missing")
		}
		if value != nil && len(*value) > valueBytesMax {
			return nil, Problem{413, "too-large", name + " is longer than 65,536 bytes", nil}
		}
	}
	return fields, nil
}
