package receive

import (
	"encoding/base64"
	"encoding/hex"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const strongToken = "f3a9c1e07b5d4286f3a9c1e07b5d4286"

func writeLines(t *testing.T, path string, lines ...string) {
	t.Helper()
	require.NoError(t, os.WriteFile(path, []byte(strings.Join(lines, "\n")), 0o600))
}

func TestEachLineOfTheTokensFileIsJudgedOnItsOwn(t *testing.T) {
	path := filepath.Join(t.TempDir(), "tokens")
	writeLines(t, path, strongToken)
	r := newReceiver(t, Config{Tokens: path})
	for _, group := range []struct {
		name    string
		status  int
		warning string
		lines   []string
	}{
		{"strong", http.StatusAccepted, "No warnings.", []string{
			"0f1e2d3c4b5a69788796a5b4c3d2e1f0", "q+XbTzRk7mPvLsHdNcYfGjAuEoKiBtZxQwMrVnSlDhC=", "3f2b8c1e-9d4a-4f6b-a7c5-0e1d2c3b4a59",
			"110201543:AAHdqTcvCH1vGWJxfSeofSAs0K5PALDsaw", "k;3F9x!Lq0zT7vBn2Wd8<9aQz7Lm3X$v{1}",
			"0123456789abcdef0123456789abcdef:",
			strongToken + ":", "Zp4&wQ8m^Tc1Xe6(Lb9Vy3+Nd7Kf2Rh5:", "[Zp4&wQ8m^Tc1Xe6(Lb9Vy3+Nd7Kf2Rh5]",
		}},
		{"ambiguous", http.StatusAccepted, "Token file: token that starts with a semicolon on line 3: ", []string{
			";Zp4&wQ8m^Tc1Xe6(Lb9Vy3+Nd7Kf2Rh5", ";Zp4wQ8mTc1Xe6Lb9Vy3Nd7Kf2Rh5Gs0u:",
			";" + strongToken, ";q+XbTzRk7mPvLsHdNcYfGjAuEoKiBtZxQwMrVnSlDhC=",
		}},
		{"weak", http.StatusAccepted, "Token file: weak token on line 3: ", []string{
			strongToken[1:], "shop-prod-bot", "XkQpLmZvRtYwBn", "k3F9x!Lq0zT7vBn2Wd8;", "<9aQz7Lm3Xv1Rt5Yb8Nc", "secret", "//shop", "--shop",
			"shop2", "2026-12-01", "changeme", ":shop", "shop: secret", "Production-Tokens-2026", "customer-service-bot-production-2026",
			"ProductionTokensForTheShopAssistant-2026",
			"REPLACE_WITH_YOUR_TOKEN_FROM_THE_VAULT", "$BOT_TOKEN", "[shop", "a${}b", "пароль", "two words", "abc-4,abc-5",
			strongToken + " # shop", `"` + strongToken + `"`, "“" + strongToken + "”", "Bearer " + strongToken,
		}},
		{"ignored", http.StatusUnauthorized, "Token file: ignored line 3: ", []string{
			"---", "====================", "*****", "[shop]", "[" + strongToken + "]", "${BOT_TOKEN}", "shop-${BOT_TOKEN}", `"${BOT_TOKEN}"`,
			"${BOT_TOKEN:-default}", "${env:BOT_TOKEN}", "${{ secrets.BOT_TOKEN }}",
			"Production-Tokens:", "Tokens of the shop :", "; tokens of the shop",
			"Tokens-for-B2B-customers-in-production-2026:", "ProductionTokensForTheB2BShopAssistant2026:", "PRODUCTION_TOKENS_OF_THE_K8S_CLUSTER:",
			"[k8s-prod-eu1a-b2b-shop-v2beta1-s3-2026q4]", "tenant-3f2b8c1e-9d4a-4f6b-a7c5-0e1d2c3b4a59:", ";************B2B-tokens************",
			";rotated-2026-12-01T10:00:00Z-by-ops@example.com", ";https://wiki.example.com/k8s/tokens?page=2",
			"ProductionB2BTokensForK8sClusterEu1a:", ";deployed-with-commit-3f9a1c7e-on-staging", "productiontokensforb2bshopassistant2026:",
			"; " + strongToken, "; Zp4&wQ8m^Tc1Xe6(Lb9Vy3+Nd7Kf2Rh5",
			";3f2b8c1e-9d4a-4f6b-a7c5-0e1d2c3b4a59",
		}},
		{"comment", http.StatusUnauthorized, "No warnings.", []string{"# shop", "#" + strongToken}},
	} {
		for _, line := range group.lines {
			t.Run(group.name+" "+line, func(t *testing.T) {
				writeLines(t, path, "", strongToken, "  "+line+"\r")
				require.Equal(t, group.status, r.post("/", customEvent, "Authorization", "Bearer "+line).Code)
				page := r.do(http.MethodGet, "/-/status", "", "Authorization", "Bearer "+strongToken).Body.String()
				require.Contains(t, page, group.warning)
				require.NotContains(t, page, line)
			})
		}
	}
}

func TestRandomTokensAreStrong(t *testing.T) {
	for name, c := range map[string]struct {
		encode  func([]byte) string
		bytes   int
		maxWeak int // how many of 10,000 random tokens may be reported as weak
	}{
		"32 bytes in hexadecimal": {hex.EncodeToString, 32, 0},
		"16 bytes in hexadecimal": {hex.EncodeToString, 16, 0},
		"32 bytes in Base64":      {base64.StdEncoding.EncodeToString, 32, 30}, // a few contain no digit
	} {
		t.Run(name, func(t *testing.T) {
			random, weak := rand.NewChaCha8([32]byte{}), 0
			for range 10_000 {
				secret := make([]byte, c.bytes)
				_, _ = random.Read(secret)
				if !isStrong([]byte(c.encode(secret))) {
					weak++
				}
			}
			require.LessOrEqual(t, weak, c.maxWeak)
		})
	}
}

func TestGeneratedPasswordsAreNotTakenForHeadings(t *testing.T) {
	const alphanumeric = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
	random := rand.New(rand.NewPCG(1, 2))
	for _, alphabet := range []string{alphanumeric, alphanumeric + "!#$%&()*+-./:;<=>?@[]^_{|}~"} {
		for range 300 {
			secret := make([]byte, 38)
			for i := range secret {
				secret[i] = alphabet[random.IntN(len(alphabet))]
			}
			for _, line := range []string{";" + string(secret), string(secret) + ":", "[" + string(secret) + "]"} {
				require.Equal(t, !isStrong([]byte(line)), isHeading([]byte(line)), line)
			}
		}
	}
}

func TestTokenThatIsCommentedOutNoLongerAuthenticates(t *testing.T) {
	const revoked = "Zp4&wQ8m^Tc1Xe6(Lb9Vy3+Nd7Kf2Rh5"
	path := filepath.Join(t.TempDir(), "tokens")
	writeLines(t, path, strongToken, "#"+revoked, ";"+revoked, "; "+revoked)
	r := newReceiver(t, Config{Tokens: path})
	require.Equal(t, http.StatusUnauthorized, r.post("/", customEvent, "Authorization", "Bearer "+revoked).Code)
}

func TestFileWithoutTokensStartsTheReceiverButAuthenticatesNobody(t *testing.T) {
	for _, line := range []string{"# shop", "-----", "[shop]", "${BOT_TOKEN}", "Staging:", "; shop"} {
		t.Run(line, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "tokens")
			writeLines(t, path, line)
			r := newReceiver(t, Config{Tokens: path})
			for _, header := range []string{"", "Bearer ", "Bearer " + line} {
				require.Equal(t, http.StatusServiceUnavailable, r.post("/", customEvent, "Authorization", header).Code, header)
			}
			require.Equal(t, http.StatusServiceUnavailable, r.do(http.MethodGet, "/-/ready", "").Code)
			require.Contains(t, strings.Join(r.Handler.(*Receiver).Warnings(), "\n"), "no valid tokens found")
		})
	}
}

func TestEmptiedTokenFileCausesAWarning(t *testing.T) {
	path := filepath.Join(t.TempDir(), "tokens")
	writeLines(t, path, strongToken)
	r := newReceiver(t, Config{Tokens: path})
	writeLines(t, path)
	require.Equal(t, []string{"Token file: the file is empty or unreadable, so the receiver rejects all events. Check that the file " +
		"exists, is readable and has one token per line"}, r.Handler.(*Receiver).Warnings())
}

func TestHeadingsAreIgnoredInAnyLayout(t *testing.T) {
	for name, text := range map[string]string{
		"CRLF":                "Staging:\r\n; shop\r\nTOKEN\r\n",
		"CR":                  "Staging:\r; shop\rTOKEN\r",
		"BOM":                 "\uFEFF; shop\n\uFEFFStaging:\nTOKEN",
		"indentation":         "\tStaging:\n  ; shop\n  TOKEN\n",
		"trailing whitespace": "Staging: \t\nProduction:\u00a0\u200b\nTOKEN \n",
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "tokens")
			text = strings.Replace(text, "TOKEN", strongToken, 1)
			writeLines(t, path, text)
			require.Equal(t, [][]byte{[]byte(strongToken)}, parseTokens([]byte(text)).tokens)
			warnings, err := TokenWarnings(path)
			require.NoError(t, err)
			require.Len(t, warnings, 1)
			require.Contains(t, warnings[0], "ignored line 1, line 2: ")
		})
	}
}

func TestControlCharactersDoNotInvalidateOtherTokens(t *testing.T) {
	path := filepath.Join(t.TempDir(), "tokens")
	writeLines(t, path, "a\x01b", strongToken)
	require.Equal(t, http.StatusAccepted, newReceiver(t, Config{Tokens: path}).post("/", customEvent, "Authorization", "Bearer "+strongToken).Code)
}

func TestCarriageReturnsCanEndLines(t *testing.T) {
	require.Equal(t, [][]byte{[]byte(strongToken)}, parseTokens([]byte("# shop\r"+strongToken+"\r")).tokens)
}

func TestStatusPageRequiresAToken(t *testing.T) {
	path := filepath.Join(t.TempDir(), "tokens")
	writeLines(t, path, "shop2")
	resp := newReceiver(t, Config{Tokens: path}).do(http.MethodGet, "/-/status", "")
	require.Equal(t, http.StatusUnauthorized, resp.Code)
	require.NotContains(t, resp.Body.String(), "weak")
}

func TestTokenWarningsAreLoggedOncePerChange(t *testing.T) {
	var log strings.Builder
	f := &tokenFile{path: filepath.Join(t.TempDir(), "tokens"), log: slog.New(slog.NewTextHandler(&log, nil))}
	for _, lines := range [][]string{{"shop2"}, {"shop2", strongToken, "bank3"}, {strongToken}} {
		writeLines(t, f.path, lines...)
		for range 3 {
			_, err := f.read()
			require.NoError(t, err)
		}
	}
	require.Equal(t, 2, strings.Count(log.String(), "\n"), log.String())
	require.Contains(t, log.String(), "weak token on line 1: ")
	require.Contains(t, log.String(), "weak token on line 1, line 3: ")
	require.NotContains(t, log.String(), "shop2")
}

func TestTokenWarningsAreBounded(t *testing.T) {
	require.Contains(t, parseTokens([]byte(strings.Repeat("a\n", 5000))).warnings[0], "line 100, and 4900 more: ")
}
