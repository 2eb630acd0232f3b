package textinput

import (
	"bytes"
	"fmt"
	"slices"
)

const (
	zipMagic = "PK\x03\x04"

	expectText  = "expected UTF-8 text, optionally compressed with gzip or zstd"
	saveSheet   = "save the sheet as CSV"
	exportTable = "export the table as CSV"
)

// ErrZipArchive is the error for a zip archive that is not known to be a spreadsheet.
var ErrZipArchive = unsupportedFormatError("a zip archive", expectText+"; unpack the archive, or save a workbook as CSV")

// unsupportedFormats lists formats that users might mistake for supported input. The first match applies.
var unsupportedFormats = []struct{ prefix, contains, description, remedy string }{
	{gzipMagic, "", "compressed twice", expectText},
	{zstdMagic, "", "compressed twice", expectText},
	{"\xfd7zXZ", "", "compressed with xz", expectText},
	{"BZh91AY&SY", "", "compressed with bzip2", expectText},
	{zipMagic, "[Content_Types].xml", "an Excel workbook", saveSheet},
	{zipMagic, "xl/work", "an Excel workbook", saveSheet},
	{zipMagic, "xl/_rels", "an Excel workbook", saveSheet},
	{zipMagic, "opendocument.spreadsheet", "an OpenDocument spreadsheet", saveSheet},
	{"\xd0\xcf\x11\xe0", "", "an Excel workbook", saveSheet},
	{"PAR1\x15", "", "a Parquet file", exportTable},
	{"SQLite format 3\x00", "", "an SQLite database", exportTable},
}

// checkFormat returns an error if the input that starts with first is not text.
func checkFormat(first []byte) error {
	for _, f := range unsupportedFormats {
		if bytes.HasPrefix(first, []byte(f.prefix)) && bytes.Contains(first, []byte(f.contains)) {
			return unsupportedFormatError(f.description, f.remedy)
		}
	}
	if bytes.HasPrefix(first, []byte(zipMagic)) {
		return ErrZipArchive
	}
	if isUnmarkedUTF16(first) {
		return unsupportedFormatError("UTF-16 without a byte-order mark", "convert it to UTF-8, for example with iconv")
	}
	if isBinary(first) {
		return unsupportedFormatError("not text", expectText)
	}
	return nil
}

// isUnmarkedUTF16 reports whether the input starts with two characters in UTF-16. In the Latin, Greek, Cyrillic, Hebrew and Arabic
// scripts, their high bytes are control characters.
func isUnmarkedUTF16(first []byte) bool {
	if len(first) < 4 {
		return false
	}
	isLittleEndian := !isControl(first[0]) && isControl(first[1]) && !isControl(first[2]) && isControl(first[3])
	isBigEndian := isControl(first[0]) && !isControl(first[1]) && isControl(first[2]) && !isControl(first[3])
	return isLittleEndian || isBigEndian
}

// isBinary reports whether there are control characters before the first "{". A few are allowed after the first line, because the
// messages in a table may contain them. Leading zero bytes are allowed too, because a log file starts with them if it was truncated
// while its writer kept writing.
func isBinary(first []byte) bool {
	text, _, _ := bytes.Cut(bytes.TrimLeft(first, "\x00"), []byte("{"))
	firstLine, _, _ := bytes.Cut(text, []byte("\n"))
	controls := 0
	for _, c := range text {
		if isControl(c) {
			controls++
		}
	}
	return 100*controls > len(text) || slices.ContainsFunc(firstLine, isControl)
}

func isControl(c byte) bool { return c < '\t' }

func unsupportedFormatError(description, remedy string) error {
	return fmt.Errorf("unsupported format: the input is %s; %s", description, remedy)
}
