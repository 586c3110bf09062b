package main

import (
	"encoding/json/v2"
	"errors"
	"mime"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	maxValue      = 64 << 10
	maxBody       = 2 << 20
	clientTimeout = 5 * time.Second
)

var (
	registerPath = regexp.MustCompile(`^/registers/([^/]*)(/cas)?$`)
	validKey     = regexp.MustCompile(`^[A-Za-z0-9._-]{1,256}$`)
	roleNames    = map[role]string{follower: "follower", preCandidate: "follower", candidate: "candidate", leader: "leader"}
	statusCodes  = map[string]int{
		"bad-request": 400, "unauthorized": 401, "not-found": 404, "method-not-allowed": 405, "too-large": 413,
		"unsupported-media-type": 415, "unsupported": 501, "not-leader": 503, "maybe": 504,
	}
)

type object = map[string]any

// api serves the clients.
type api struct{ *node }

func (a api) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch path := r.URL.EscapedPath(); {
	case path == "/status":
		if allow(w, r, "GET") {
			respond(w, http.StatusOK, a.status())
		}
	case path == "/membership" && r.Method == "GET":
		problem(w, "unsupported")
	case path == "/snapshot" || path == "/membership" || path == "/leader":
		if !authorized(r, a.token) {
			problem(w, "unauthorized")
		} else if path != "/snapshot" {
			problem(w, "unsupported")
		} else if allow(w, r, "POST") {
			a.mu.Lock()
			a.compact()
			a.mu.Unlock()
			respond(w, http.StatusAccepted, object{})
		}
	default:
		match := registerPath.FindStringSubmatch(path)
		if match == nil {
			problem(w, "not-found")
		} else if match[2] == "" && allow(w, r, "GET", "PUT") || match[2] != "" && allow(w, r, "POST") {
			a.register(w, r, match[1])
		}
	}
}

func (a api) status() object {
	a.mu.Lock()
	defer a.mu.Unlock()
	var leader *string
	if a.leader != "" {
		leader = new(a.leader)
	}
	return object{
		"id": a.id, "role": roleNames[a.role], "term": a.Term, "leader": leader,
		"features":    []string{"idempotency", "snapshot"},
		"commitIndex": a.commit, "appliedIndex": a.commit, "appliedHash": a.machine.Hash,
		"lastLogIndex": a.log.lastIndex(), "snapshotIndex": a.log.snap.Index,
		"electionsStarted": a.electionsStarted, "snapshotsInstalled": a.snapshotsInstalled,
	}
}

func (a api) register(w http.ResponseWriter, r *http.Request, escapedKey string) {
	key, err := url.PathUnescape(escapedKey)
	if err != nil || !validKey.MatchString(key) || key == "." || key == ".." {
		problem(w, "bad-request")
		return
	}
	var done chan result
	if r.Method == "GET" {
		done = a.read(key)
	} else if c, failure := parseCommand(w, r, key); failure == "" {
		done = make(chan result, 1)
		a.proposals <- proposal{c, done}
	} else {
		problem(w, failure)
		return
	}
	outcome := result{Error: "maybe"}
	select {
	case outcome = <-done:
	case <-time.After(clientTimeout):
	}
	switch {
	case outcome.Error == "not-leader":
		respond(w, statusCodes[outcome.Error], object{"type": outcome.Error, "leader": a.status()["leader"]})
	case outcome.Error != "":
		problem(w, outcome.Error)
	case r.Method == "GET":
		respond(w, http.StatusOK, object{"value": outcome.Value})
	case r.Method == "PUT":
		respond(w, http.StatusOK, object{})
	case outcome.Swapped:
		respond(w, http.StatusOK, object{"swapped": true})
	default:
		respond(w, http.StatusOK, object{"swapped": false, "value": outcome.Value})
	}
}

// parseCommand returns a write or a compare-and-set, or else the type of a problem.
func parseCommand(w http.ResponseWriter, r *http.Request, key string) (c command, failure string) {
	if media, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type")); media != "application/json" {
		return c, "unsupported-media-type"
	}
	var body map[string]*string
	err := json.UnmarshalRead(http.MaxBytesReader(w, r.Body, maxBody), &body)
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		return c, "too-large"
	}
	op, value, complete := "put", body["value"], len(body) == 1
	from, hasFrom := body["from"]
	if r.Method == "POST" {
		op, value, complete = "cas", body["to"], len(body) == 2 && hasFrom
	}
	if err != nil || !complete || value == nil {
		return c, "bad-request"
	}
	if len(*value) > maxValue || from != nil && len(*from) > maxValue {
		return c, "too-large"
	}
	c = command{Op: op, Key: key, Value: *value, From: from}
	if header := r.Header.Get("Idempotency-Key"); header != "" {
		client, number, _ := strings.CutLast(header, "/")
		c.Client = url.QueryEscape(client) // A header need not be valid UTF-8.
		if c.Number, err = strconv.ParseUint(number, 10, 64); err != nil || client == "" {
			return c, "bad-request"
		}
	}
	return c, ""
}

func allow(w http.ResponseWriter, r *http.Request, methods ...string) bool {
	if slices.Contains(methods, r.Method) {
		return true
	}
	w.Header().Set("Allow", strings.Join(methods, ", "))
	problem(w, "method-not-allowed")
	return false
}

func problem(w http.ResponseWriter, kind string) {
	respond(w, statusCodes[kind], object{"type": kind, "status": statusCodes[kind]})
}

func respond(w http.ResponseWriter, code int, body any) {
	w.Header().Set("Content-Type", "application/json")
	if code >= 400 {
		w.Header().Set("Content-Type", "application/problem+json")
	}
	w.WriteHeader(code)
	w.Write(must(json.Marshal(body))) // A failure only means that the client has left.
}
