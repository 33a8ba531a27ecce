package processgroup

// RemoveIfKilled does nothing on Windows, where the directory stays.
func RemoveIfKilled(string) (stop func()) { return func() {} }
