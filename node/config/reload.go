package config

import (
	"bytes"
	"reflect"
	"strings"
)

// File is a configuration file that can change while the node runs, together with its peers file.
// It is not safe for concurrent use.
type File struct {
	path      string
	initial   *Config // content at Open
	data      []byte  // raw content of the last read
	peersPath string  // of the last read; empty without a valid configuration that names one
	lastError string  // error of the last read, or empty
}

// Open reads and validates a configuration file.
func Open(path string) (*File, error) {
	data, c, err := readConfig(path)
	if data == nil {
		return nil, err
	}

	f := &File{path: path, initial: c}
	f.remember(data, c)
	return f, err
}

// remember stores the result of a read. c is nil if the content is invalid.
func (f *File) remember(data []byte, c *Config) {
	f.data = data
	f.peersPath = ""
	if c != nil && c.PeersFile != "" {
		f.peersPath = c.peersPath(f.path)
	}
}

// Config returns a copy of the configuration at Open.
func (f *File) Config() *Config {
	c := *f.initial
	return &c
}

// Reload reads the file again. It returns nil if the content has not changed. An error is returned
// only once as long as the file does not change.
func (f *File) Reload() (*Config, error) {
	if f.lastError == "" && f.isUnchanged() {
		return nil, nil
	}

	data, c, err := readConfig(f.path)
	if data == nil {
		if err.Error() == f.lastError {
			return nil, nil
		}
		f.lastError = err.Error()
		return nil, err
	}
	f.lastError = ""
	if bytes.Equal(data, f.data) {
		return nil, nil
	}
	f.remember(data, c)
	return c, err
}

// isUnchanged compares the files with the last read, without the cost of parsing a hundred peers.
func (f *File) isUnchanged() bool {
	data, err := read(f.path, "config")
	if err == nil && f.peersPath != "" {
		var peers []byte
		peers, err = read(f.peersPath, "peers")
		data = append(data, peers...)
	}

	return err == nil && bytes.Equal(data, f.data)
}

// RestartRequired returns the fields of c that differ from the configuration at Open and require a
// restart. These are all except the peers.
func (f *File) RestartRequired(c *Config) (fields []string) {
	before, after := reflect.ValueOf(*f.initial), reflect.ValueOf(*c)
	for i := range before.NumField() {
		field := before.Type().Field(i)
		if field.Name != "Peers" && !reflect.DeepEqual(before.Field(i).Interface(), after.Field(i).Interface()) {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			fields = append(fields, name)
		}
	}
	return fields
}
