// Package kit has correct building blocks for the Go servers. It speaks the protocol of kit.py.
package kit

import (
	"bufio"
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"strings"
	"time"
)

const timeout = time.Second

var Fixed = os.Getenv("FIXED") == "1"

type Connection struct {
	net.Conn
	reader *bufio.Reader
}

func Connect(host string) (*Connection, error) {
	socket, err := net.DialTimeout("tcp4", host+":8000", timeout)
	if err != nil {
		return nil, err
	}
	return &Connection{socket, bufio.NewReader(socket)}, nil
}

// Call sends one line and reads one line. After an error, the caller must close the connection.
func (c *Connection) Call(request string) (string, error) {
	if err := c.SetDeadline(time.Now().Add(timeout)); err != nil {
		return "", err
	}
	if _, err := fmt.Fprintln(c, request); err != nil {
		return "", err
	}
	line, err := c.reader.ReadString('\n')
	if err != nil {
		return "", err
	}
	reply := strings.TrimSpace(line)
	if strings.HasPrefix(reply, "ERROR") {
		return "", errors.New(reply)
	}
	return reply, nil
}

type Handler func(request string) (string, error)

// Serve answers each line, on a new goroutine for each connection.
func Serve(handle Handler) {
	listener, err := net.Listen("tcp4", ":8000")
	if err != nil {
		log.Fatal(err)
	}
	for {
		socket, err := listener.Accept()
		if err != nil {
			log.Fatal(err)
		}
		go session(socket, handle)
	}
}

func session(socket net.Conn, handle Handler) {
	defer socket.Close()
	reader := bufio.NewReader(socket)
	for {
		line, err := reader.ReadString('\n')
		if err != nil {
			return
		}
		reply, err := handle(strings.TrimSpace(line))
		if err != nil {
			log.Println("failed:", err)
			reply = "ERROR " + err.Error()
		}
		if _, err := fmt.Fprintln(socket, reply); err != nil {
			return
		}
	}
}
