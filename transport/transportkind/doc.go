// Package transportkind describes the transports between nodes. Each row of its table gives a transport's names, its
// network, its encryption and the settings that it supports.
//
// Validation, certificates, link faults, calibration, help texts and reports read the table instead of comparing names.
// The package imports no transport, so that reports can use it: package server maps each name to its constructor.
//
// CONTRIBUTING.md explains how to add a transport.
package transportkind
