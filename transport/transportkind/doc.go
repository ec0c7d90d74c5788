// Package transportkind describes the transports between nodes. Each row of its table gives a transport's names, its
// network and its encryption. [Tuning] declares the settings that only some transports support.
//
// Validation, certificates, link faults, calibration, help texts and reports read the table instead of comparing names.
// The package imports no transport, so that reports can use it: package server maps each name to its constructor.
//
// CONTRIBUTING.md explains how to add a transport or a setting.
package transportkind
