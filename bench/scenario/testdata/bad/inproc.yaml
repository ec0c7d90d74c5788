name: x
placement: inproc
