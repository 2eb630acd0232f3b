package why

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const (
	calmReplies = "\n0-10 470 topic=a ask reply\n0-10 30 topic=a ask fallback\n"
	mailLoop    = "8-10 120 user=mailer ask fallback\n"
)

func TestOneUserIsNamedIfThatUserCausesTheRise(t *testing.T) {
	for name, example := range map[string]string{
		"with a start":            "Fallback rate --from=8" + calmReplies + mailLoop,
		"without a start":         "Fallback rate" + calmReplies + mailLoop,
		"with a topic of its own": "Fallback rate --from=8" + calmReplies + "8-10 120 user=mailer topic=b ask fallback",
		"on a small channel":      "Fallback rate --from=8\n0-10 3000 channel=app ask fallback\n0-10 3000 channel=app ask reply" + calmReplies + mailLoop,
		"handovers":               "Chat handover rate --from=8" + calmReplies + "8-10 120 user=mailer ask reply handover",
	} {
		t.Run(name, func(t *testing.T) {
			cases, a := explainExample(t, example)
			require.Len(t, a.Causes, 1)
			assert.True(t, a.Causes[0].OneUser)
			assert.Equal(t, []string{"channel web", "bot shop"}, a.Causes[0].Values.Names())
			assert.Equal(t, Share{120, 120}, a.Causes[0].Share)
			assert.Contains(t, a.Causes[0].Chats[0], "user=mailer")
			assert.Equal(t, hour("8").Unix(), a.Since.Unix())
			assert.Zero(t, a.Ended)
			assert.Equal(t, "one user", cases.Summarize("web", hour("8"), hour("10")).Name)
			assert.Empty(t, cases.Summarize("app", hour("8"), hour("10")).Name)
		})
	}
}

func TestProblemOfOneUserEndsWithThatUsersLastFailure(t *testing.T) {
	_, a := explainExample(t, "Fallback rate"+calmReplies+"6-7 60 user=mailer ask fallback")
	require.Len(t, a.Causes, 1)
	assert.Equal(t, []string{"Likely cause: one user (channel \"web\", bot \"shop\")", "  100% of that user's 60 bot messages were fallbacks."},
		DescribeCause(a.Question, &a.Causes[0], false))
	assert.Equal(t, "6h59m0s", describeTime(a.Ended))
	assert.Equal(t, Share{62, 108}, a.Now)
	assert.Equal(t, Share{9, 150}, a.After)
}

func TestNoUserIsNamedWithoutCausingTheRise(t *testing.T) {
	for name, traffic := range map[string]string{
		"everybody fails":            calmReplies + "8-10 20 user=mailer ask fallback\n8-10 100 ask fallback",
		"the user has always failed": calmReplies + "0-10 200 user=mailer ask fallback",
		"all chats have one ID":      "\n0-8 400 user=api ask reply\n8-10 100 user=api ask fallback",
		"one chat fails many times":  calmReplies + "9-10 1 ask fallback fallback fallback fallback fallback fallback fallback fallback fallback",
		"a few long chats fail":      calmReplies + "8-10 7 user=tester" + strings.Repeat(" ask fallback", 20),
	} {
		t.Run(name, func(t *testing.T) {
			_, a := explainExample(t, "Fallback rate --from=8"+traffic)
			for _, cause := range a.Causes {
				assert.False(t, cause.OneUser)
			}
		})
	}
}

func TestMostFailingUserIsChosenByFailedChats(t *testing.T) {
	const tester, mailer = 1, 2
	var cases []judgedCase
	addChats := func(user uint64, chats, failuresPerChat int) {
		for range chats {
			chat := &origin{User: user}
			for range failuresPerChat {
				cases = append(cases, judgedCase{origin: chat, bad: true})
			}
		}
	}
	addChats(tester, minCases-1, 10)
	assert.Zero(t, mostFailingUser(cases), "the tester has many failures, but too few chats")
	addChats(mailer, minCases, 1)
	assert.Equal(t, uint64(mailer), mostFailingUser(cases))
}

func TestOneUserHidesNoOtherCause(t *testing.T) {
	cases, a := explainExample(t, "Fallback rate --from=8"+calmReplies+mailLoop+"8-10 30 topic=b ask fallback")
	require.Len(t, a.Causes, 2)
	assert.Equal(t, `topic "b"`, a.Causes[0].Values.String())
	assert.True(t, a.Causes[1].OneUser)
	assert.Equal(t, `topic "b"`, cases.Summarize("web", hour("8"), hour("10")).Name)
}

func TestUserWhoStoppedEarlierIsNoCauseOfALaterProblem(t *testing.T) {
	_, a := explainExample(t, "Fallback rate"+calmReplies+"3-4 120 user=mailer ask fallback\n9-10 30 topic=b ask fallback")
	require.Len(t, a.Causes, 1)
	assert.Equal(t, `topic "b"`, a.Causes[0].Values.String())
	require.NotNil(t, a.Rest)
	assert.Equal(t, Unaffected, a.Rest.Status)
}
