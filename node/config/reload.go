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
	valid     *Config // content of the last read; nil if it is invalid
	lastError string  // error of the last read, or empty
}

// Open reads and validates a configuration file.
func Open(path string) (*File, error) {
	data, c, err := readConfig(path)
	if data == nil {
		return nil, err
	}
	return &File{path: path, initial: c, data: data, valid: c}, err
}

// Config returns a copy of the configuration at Open.
func (f *File) Config() *Config {
	c := *f.initial
	return &c
}

// Reload reads the file again. It returns nil if the content has not changed. An error is returned
// only once as long as the file does not change.
func (f *File) Reload() (*Config, error) {
	if f.lastError == "" && f.valid != nil && f.isUnchanged() {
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
	f.data, f.valid = data, c
	return c, err
}

// isUnchanged compares the files with the last read, which was valid, without parsing a hundred peers again.
func (f *File) isUnchanged() bool {
	data, err := read(f.path, "config")
	if err == nil && f.valid.PeersFile != "" {
		var peers []byte
		peers, err = read(f.valid.peersPath(f.path), "peers")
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
