package flagsmesh

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
)

type cacheFile struct {
	document
	Requested string `json:"requested"`
	KeyDigest string `json:"keyDigest"`
}

// restore reads the cache of an earlier process.
func (s *store) restore(path string, options Options) error {
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	var saved struct{ Requested, KeyDigest string }
	if err := json.Unmarshal(content, &saved); err != nil {
		return err
	}
	if saved.Requested != options.scope().Encode() {
		return errors.New("the file belongs to another namespace or environment")
	}
	if saved.KeyDigest != "" && saved.KeyDigest != options.keyDigest() {
		return errors.New("it was written with another API key. Set Namespace and Environment to keep it when keys change")
	}
	// Caches from earlier releases have no digest.
	if options.APIKey != "" && saved.KeyDigest != options.keyDigest() {
		options.Logger.Warn("using a cache that may belong to another API key's environment or namespace", "path", path)
	}
	return s.take(content)
}

// save replaces the cache in one step, so that several processes can share it.
func (s *store) save(path string, options Options) error {
	held := s.current.Load()
	whole := document{Format: rulesetFormat, origin: held.origin}
	for name, definition := range held.Definitions {
		if name.IsSegment {
			whole.Segments = append(whole.Segments, definition)
		} else {
			whole.Flags = append(whole.Flags, definition)
		}
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	file, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".*")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	encoder := json.NewEncoder(file)
	encoder.SetEscapeHTML(false)
	if err := errors.Join(encoder.Encode(cacheFile{whole, options.scope().Encode(), options.keyDigest()}), file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), path)
}
