package deploytest

import (
	"bytes"
	"net"
	"net/mail"
	"net/textproto"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// The email that the weekly report's CronJob sends must have Date and Message-ID headers. Mail
// servers and spam filters reject messages without them, and the job would not notice.
func TestReportMailHasRequiredHeaders(t *testing.T) {
	if _, err := exec.LookPath("curl"); err != nil {
		require.Empty(t, os.Getenv("CI"), "curl is not installed")
		t.Skip("curl is not installed")
	}
	containers, ok := at(manifests(t, read(t, deploy+"/kubernetes/report.yaml"))[0], "spec", "jobTemplate", "spec", "template", "spec", "containers").([]any)
	require.True(t, ok)
	server, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer server.Close()
	received := make(chan *mail.Message, 1)
	go func() { received <- receiveMail(server) }()

	dir := t.TempDir()
	for _, name := range []string{"week.html", "week.csv"} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte("numbers"), 0o600))
	}
	var command []string
	for _, key := range []string{"command", "args"} {
		words, ok := at(containers[0], key).([]any)
		require.True(t, ok, "the container has no %s", key)
		for _, word := range words {
			command = append(command, strings.NewReplacer("mail:25", server.Addr().String(), "/report/", dir+"/").Replace(word.(string)))
		}
	}
	succeeds(t, ".", command[0], command[1:]...)
	m := <-received
	require.NotNil(t, m)
	sent, err := m.Header.Date()
	require.NoError(t, err)
	require.WithinDuration(t, time.Now(), sent, time.Hour)
	require.Regexp(t, `^<[^<>@\s]+@example\.org>$`, m.Header.Get("Message-ID"))
	require.Equal(t, "team@example.org", m.Header.Get("To"))
}

// receiveMail accepts one SMTP connection and returns its message, or nil if none arrives.
func receiveMail(server net.Listener) *mail.Message {
	conn, err := server.Accept()
	if err != nil {
		return nil
	}
	defer conn.Close()
	smtp, answer := textproto.NewConn(conn), "220 mail"
	var m *mail.Message
	for smtp.PrintfLine("%s", answer) == nil {
		line, err := smtp.ReadLine()
		if err != nil || line == "QUIT" {
			break
		}
		if answer = "250 ok"; line == "DATA" {
			_ = smtp.PrintfLine("354 go on")
			text, _ := smtp.ReadDotBytes()
			m, _ = mail.ReadMessage(bytes.NewReader(text))
		}
	}
	return m
}
