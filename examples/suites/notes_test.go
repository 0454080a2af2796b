package notes

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"
)

func call(t *testing.T, method, body string) string {
	request, _ := http.NewRequest(method, "http://notes:8000/go", strings.NewReader(body))
	reply, err := (&http.Client{Timeout: 10 * time.Second}).Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer reply.Body.Close()
	text, _ := io.ReadAll(reply.Body)
	return string(text)
}

func TestANoteIsStored(t *testing.T) {
	call(t, "PUT", "hello")
	if got := call(t, "GET", ""); got != "hello" {
		t.Fatalf("got %q", got)
	}
}
