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
}

// restore reads the cache of an earlier process. The argument requested identifies the scope of the client.
func (s *store) restore(path, requested string) error {
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	var saved struct{ Requested string }
	if err := json.Unmarshal(content, &saved); err != nil {
		return err
	}
	if saved.Requested != requested {
		return errors.New("the file belongs to another namespace or environment")
	}
	return s.take(content)
}

// save replaces the cache in one step, so that several processes can share it.
func (s *store) save(path, requested string) error {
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
	if err := errors.Join(encoder.Encode(cacheFile{whole, requested}), file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), path)
}
