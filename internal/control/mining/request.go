package mining

import (
	"encoding/json"
	"fmt"
	"regexp"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
)

// RequestTTL is how long a request lasts after its last change. Each reader measures that with its own clock.
const RequestTTL = 10 * time.Second

// Request asks the operator for blocks, so that the user needs no access to the authority's key.
type Request struct {
	ID string `json:"id"` // the operator serves each once
	// NetworkID keeps a copy of the object from mining on another chain.
	NetworkID string `json:"networkId"`
	Blocks    uint64 `json:"blocks"`
	Renewals  int    `json:"renewals"`
}

var requestID = regexp.MustCompile(`^[-A-Za-z0-9]{1,64}$`)

// ParseRequest decodes the value of the annotation.
func ParseRequest(text string) (r Request, err error) {
	if err := json.Unmarshal([]byte(text), &r); err != nil {
		return Request{}, fmt.Errorf("the annotation %s is invalid: %w", v1alpha1.AnnotationMine, err)
	}
	if !requestID.MatchString(r.ID) {
		return Request{}, fmt.Errorf("the annotation %s is invalid: id must be 1 to 64 letters, digits or hyphens", v1alpha1.AnnotationMine)
	}
	return r, nil
}

// String returns the value of the annotation.
func (r Request) String() string {
	text, _ := json.Marshal(r) // strings and integers cannot fail
	return string(text)
}
