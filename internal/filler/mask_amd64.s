#include "textflag.h"

// func maskAVX2(to, from *byte, n int, key uint64)
TEXT ·maskAVX2(SB), NOSPLIT, $0-32
	MOVQ         to+0(FP), DI
	MOVQ         from+8(FP), SI
	MOVQ         n+16(FP), CX
	VPBROADCASTQ key+24(FP), Y0
	XORQ         AX, AX

loop:
	VPXOR   (SI)(AX*1), Y0, Y1
	VPXOR   32(SI)(AX*1), Y0, Y2
	VMOVDQU Y1, (DI)(AX*1)
	VMOVDQU Y2, 32(DI)(AX*1)
	ADDQ    $64, AX
	CMPQ    AX, CX
	JB      loop

	VZEROUPPER
	RET
