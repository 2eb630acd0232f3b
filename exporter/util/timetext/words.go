package timetext

import (
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// The meanings of words other than months, which are 1 to 12.
const (
	filler = iota + 13 // a weekday, an ordinal suffix or a preposition
	morning
	afternoon
	utc
)

// words maps the lowercase words of English, German, French, Spanish and Italian dates to their meanings.
var words = func() map[string]int {
	m := map[string]int{}
	for meaning, list := range [...]string{
		1:  "january jan januar jänner jän janvier janv enero ene gennaio gen",
		2:  "february feb februar février févr fév febrero febbraio",
		3:  "march mar märz mär mrz mars marzo",
		4:  "april apr avril avr abril abr aprile",
		5:  "may mai mayo maggio mag",
		6:  "june jun juni juin junio giugno giu",
		7:  "july jul juli juillet juil julio luglio lug",
		8:  "august aug août agosto ago",
		9:  "september sep sept septembre septiembre settembre set",
		10: "october oct oktober okt octobre octubre ottobre ott",
		11: "november nov novembre noviembre",
		12: "december dec dezember dez décembre déc diciembre dic dicembre",
		filler: "monday tuesday wednesday thursday friday saturday sunday mon tue tues wed thu thur thurs fri sat sun " +
			"montag dienstag mittwoch donnerstag freitag samstag sonntag mo di mi do fr sa so " +
			"lundi mardi mercredi jeudi vendredi samedi dimanche lun mer jeu ven sam dim " +
			"lunes martes miércoles jueves viernes sábado domingo mié jue vie sáb dom " +
			"lunedì martedì mercoledì giovedì venerdì sabato domenica gio sab " +
			"st nd rd th er at of um uhr à de del las alle ore",
		morning:   "am",
		afternoon: "pm",
		utc:       "z ut utc gmt",
	} {
		for word := range strings.FieldsSeq(list) {
			m[word] = meaning
		}
	}
	return m
}()

// word consumes a word, such as the name of a month or of a zone.
func (s *scanner) word() bool {
	if s.HasClock {
		if strings.HasPrefix(s.rest, "m=") && s.HasOffset { // Go's monotonic clock reading
			s.rest = ""
			return true
		}
		for _, dotted := range [...]string{"a.m.", "p.m.", "a. m.", "p. m.", "a.\u00a0m.", "p.\u00a0m."} {
			if len(s.rest) >= len(dotted) && s.rest[1] == '.' && strings.EqualFold(s.rest[:len(dotted)], dotted) {
				s.rest = s.rest[len(dotted):]
				return s.meridiem(dotted[0] == 'p')
			}
		}
	}
	lower := make([]byte, 0, 32)
	end := len(s.rest)
	for i, r := range s.rest {
		if !unicode.IsLetter(r) {
			end = i
			break
		}
		lower = utf8.AppendRune(lower, unicode.ToLower(r))
	}
	meaning := words[string(lower)]
	if meaning == 0 {
		return s.zoneName(end)
	}
	s.rest = s.rest[end:]
	switch meaning {
	case filler:
		return true
	case morning, afternoon:
		return s.meridiem(meaning == afternoon)
	case utc:
		// The word is not the offset yet, because it can be the start of GMT+0100.
		s.Zone = "UTC"
		return s.HasClock
	}
	repeated := s.month != 0 && !s.mar
	s.mar = s.month == 0 && s.numbers == 0 && string(lower) == "mar"
	s.month = meaning
	return !repeated
}

func (s *scanner) meridiem(pm bool) bool {
	// Some programs add PM to a 24-hour time, which is redundant but clear.
	fitsClock := pm || s.Clock < 13*time.Hour
	ok := s.HasClock && !s.hasMeridiem && fitsClock
	s.hasMeridiem = true
	switch {
	case pm && s.Clock < 12*time.Hour:
		s.Clock += 12 * time.Hour
	case !pm && s.Clock >= 12*time.Hour:
		s.Clock -= 12 * time.Hour
	}
	return ok
}

// zoneName consumes an IANA name or an abbreviation, whose first word ends at end.
func (s *scanner) zoneName(end int) bool {
	if !s.HasClock || s.Zone != "" {
		return false
	}
	if strings.HasPrefix(s.rest[end:], "/") {
		end = strings.IndexAny(s.rest, " ,)]")
		if end < 0 {
			end = len(s.rest)
		}
	} else if !isAbbreviation(s.rest[:end]) {
		return false
	}
	s.Zone = s.rest[:end]
	s.rest = s.rest[end:]
	return true
}

func isAbbreviation(word string) bool {
	if word == "ChST" { // Guam
		return true
	}
	return len(word) >= 2 && len(word) <= 5 && strings.Trim(word, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == ""
}
