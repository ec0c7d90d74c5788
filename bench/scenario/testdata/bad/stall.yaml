name: x
disk_stall_max: never
