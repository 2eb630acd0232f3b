// Package why finds what chats, answers or calls that go wrong have in common.
//
//  1. A question says what counts as a case, and what is wrong with it, in the words of an alert or a KPI (question.go)
//  2. Cases judges what package chats tells, and notes for each case what took part in it (cases.go)
//  3. Compare looks for the thing with which more goes wrong now than is usual (compare.go), and answers (answer.go)
package why
