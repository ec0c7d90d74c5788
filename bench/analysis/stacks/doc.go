// Package stacks defines the stacks and loads of the network study, and chooses the stack for a network and a load. A
// stack is a transport with its settings. Package bench/study measures them, and reports/network renders
// the choices.
package stacks
