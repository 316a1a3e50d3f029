package main

import (
	"os"
	"sync"
	"syscall"

	"bugs/kit"
)

const lockPath = "/data/log.lock"

var mutex sync.Mutex

// lock keeps other processes, such as a backup, away from the log.
func lock() (unlock func(), err error) {
	flags := os.O_CREATE | os.O_WRONLY
	if !kit.Fixed {
		flags |= os.O_EXCL
	}
	file, err := os.OpenFile(lockPath, flags, 0o644)
	if err != nil {
		return nil, err
	}
	if !kit.Fixed {
		file.Close()
		return func() { os.Remove(lockPath) }, nil
	}
	if err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		file.Close()
		return nil, err
	}
	return func() { file.Close() }, nil
}

func syncDirectory() error {
	directory, err := os.Open("/data")
	if err != nil {
		return err
	}
	defer directory.Close()
	return directory.Sync()
}

func record(event string) (string, error) {
	mutex.Lock()
	defer mutex.Unlock()
	unlock, err := lock()
	if err != nil {
		return "", err
	}
	defer unlock()
	file, err := os.OpenFile("/data/log", os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return "", err
	}
	defer file.Close()
	if _, err := file.WriteString("\n<" + event + ">\n"); err != nil {
		return "", err
	}
	return "ok", file.Sync()
}

func main() {
	file, err := os.OpenFile("/data/log", os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		panic(err)
	}
	file.Close()
	if err := syncDirectory(); err != nil {
		panic(err)
	}
	kit.Serve(record)
}
