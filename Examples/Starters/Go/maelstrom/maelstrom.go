// Package maelstrom provides handlers, calls, timers and the key-value services.
// Standard output carries the messages, so print with the log package.
package maelstrom

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// Code is one of Maelstrom's error codes. Test for it with errors.Is.
type Code int

// After Timeout or Crash, the request may still take effect.
const (
	Timeout            Code = 0
	NotSupported       Code = 10
	MalformedRequest   Code = 12
	Crash              Code = 13
	KeyDoesNotExist    Code = 20
	PreconditionFailed Code = 22
)

func (code Code) Error() string { return fmt.Sprintf("error %d", int(code)) }

// With returns an error with this code and an explanation.
func (code Code) With(text string) error { return fmt.Errorf("%s (%w)", text, code) }

// Fields is the body of an outgoing message, without its type and IDs. It may be nil.
// It is encoded after a handler returns, so copy maps and slices that other goroutines change.
type Fields map[string]any

// Message is an incoming request or reply.
type Message struct {
	Src  string
	Body json.RawMessage
}

// Decode reads the body into a struct:
//
//	var body struct{ Delta int }
//	err := request.Decode(&body)
func (message Message) Decode(body any) error {
	if err := json.Unmarshal(message.Body, body); err != nil {
		return MalformedRequest.With(err.Error())
	}
	return nil
}

type header struct {
	Type      string
	MsgID     *int64 `json:"msg_id"`
	InReplyTo *int64 `json:"in_reply_to"`
}

// The names of this node and of all nodes. They are set before any handler or timer runs.
var (
	NodeID  string
	NodeIDs []string
)

var (
	handlers    = map[string]func(Message) (Fields, error){}
	initialized = make(chan struct{})
	calls       sync.Map // The reply channel of each waiting call, by msg_id.
	output      sync.Mutex
	// Starts at the time, so that a restarted node does not accept late replies to its earlier calls.
	lastID = time.Now().UnixMicro()
)

// On sets the handler of a message type. Call it before Run.
// Each request has its own goroutine, and the handler's result or error becomes the reply.
func On(kind string, handler func(Message) (Fields, error)) { handlers[kind] = handler }

// Send sends a message that expects no reply.
func Send(dest, kind string, fields Fields) { write(dest, Fields{"type": kind}, fields) }

// Call sends a request once, and waits for the reply or a Timeout.
func Call(dest, kind string, fields Fields, timeout time.Duration) (Message, error) {
	id, replies := atomic.AddInt64(&lastID, 1), make(chan Message, 1)
	calls.Store(id, replies)
	defer calls.Delete(id)
	write(dest, Fields{"type": kind, "msg_id": id}, fields)
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case reply := <-replies:
		body := struct {
			Type, Text string
			Code       Code
		}{Code: Crash}
		_ = reply.Decode(&body) // Other replies may use these field names with other types.
		if body.Type == "error" {
			return reply, body.Code.With(body.Text)
		}
		return reply, nil
	case <-timer.C:
		return Message{}, Timeout.With(dest + " did not answer " + kind)
	}
}

// After runs action once in its own goroutine. The delay starts no earlier than init.
func After(delay time.Duration, action func()) {
	go func() {
		<-initialized
		time.Sleep(delay)
		action()
	}()
}

// Every runs action repeatedly, and waits for interval before each run.
func Every(interval time.Duration, action func()) {
	After(interval, func() {
		action()
		Every(interval, action)
	})
}

// Run handles messages until standard input ends, and then gives the running handlers a second to finish.
func Run() {
	var running sync.WaitGroup
	for input := json.NewDecoder(os.Stdin); ; {
		var message Message
		var head header
		err := input.Decode(&message)
		if err == io.EOF {
			break
		}
		check(err)
		check(message.Decode(&head))
		if head.InReplyTo != nil {
			if replies, ok := calls.LoadAndDelete(*head.InReplyTo); ok {
				replies.(chan Message) <- message
			}
			continue
		}
		if head.Type == "init" && NodeID == "" {
			check(message.Decode(&struct {
				ID  *string   `json:"node_id"`
				IDs *[]string `json:"node_ids"`
			}{&NodeID, &NodeIDs}))
			close(initialized)
		}
		running.Add(1)
		go func() {
			defer running.Done()
			<-initialized
			handle(message, head)
		}()
	}
	time.AfterFunc(time.Second, func() { os.Exit(0) })
	running.Wait()
}

func handle(request Message, head header) {
	var fields Fields
	var err error
	if handler, ok := handlers[head.Type]; ok {
		fields, err = handler(request)
	} else if head.Type != "init" {
		err = NotSupported.With("no handler for " + head.Type)
	}
	kind := head.Type + "_ok"
	if err != nil {
		log.Printf("%s from %s: %v", head.Type, request.Src, err)
		code := Crash
		errors.As(err, &code)
		kind, fields = "error", Fields{"code": code, "text": err.Error()}
	}
	if head.MsgID != nil {
		write(request.Src, Fields{"type": kind, "in_reply_to": head.MsgID}, fields)
	}
}

func write(dest string, body, fields Fields) {
	for name, value := range fields {
		if body[name] == nil {
			body[name] = value
		}
	}
	output.Lock()
	defer output.Unlock()
	check(json.NewEncoder(os.Stdout).Encode(Fields{"src": NodeID, "dest": dest, "body": body}))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// Store is a key-value service. Each request is sent once.
type Store struct {
	Name    string
	Timeout time.Duration
}

// The linearizable, sequentially consistent and last-writer-wins stores.
var (
	LinKV = Store{"lin-kv", time.Second}
	SeqKV = Store{"seq-kv", time.Second}
	LwwKV = Store{"lww-kv", time.Second}
)

// Read decodes a key's value into what value points to. A missing key leaves it unchanged.
func (store Store) Read(key string, value any) (exists bool, err error) {
	reply, err := Call(store.Name, "read", Fields{"key": key}, store.Timeout)
	if errors.Is(err, KeyDoesNotExist) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	var body struct{ Value json.RawMessage }
	check(reply.Decode(&body))
	return true, json.Unmarshal(body.Value, value)
}

// Write sets a key's value.
func (store Store) Write(key string, value any) error {
	_, err := Call(store.Name, "write", Fields{"key": key, "value": value}, store.Timeout)
	return err
}

// CompareAndSet replaces the value from, or fails with PreconditionFailed. With create, the key may be missing.
func (store Store) CompareAndSet(key string, from, to any, create bool) error {
	fields := Fields{"key": key, "from": from, "to": to, "create_if_not_exists": create}
	_, err := Call(store.Name, "cas", fields, store.Timeout)
	return err
}
