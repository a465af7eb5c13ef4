namespace Holdfast.Testing;

/// <summary>A boot sector that keeps changing its memory and its disk, and verifies both. It needs 16 MiB.</summary>
/// <remarks>Read it as a <see cref="CountingGuest"/>, whose conflicts are the wrong pages and sectors.</remarks>
internal static class VerifyingGuest
{
    /// <summary>A shell script that creates <c>disk.img</c> in the current directory.</summary>
    // In each round it writes 1024 pages once, and 32 of them many times without interrupts, which keeps those in the
    // emulator's TLB. Then it replaces one of 64 sectors, which must hold the number of 64 rounds before.
    public const string Script = """
        as -o guest.o <<'END'
        .intel_syntax noprefix
        .code16
          xor ax, ax; mov ds, ax; mov ss, ax; mov sp, 0x7c00
          mov ah, 0x42; call counters; inc word ptr [0x8002]
          xor ebp, ebp
        round: cli; mov ebx, 0x200000
        1: cmp [ebx], ebp; je 2f; inc word ptr [0x8004]
        2: mov [ebx], ebp; add ebx, 4096; cmp ebx, 0x600000; jb 1b
          mov ecx, 0x100000; add ebp, ecx
        3: mov ebx, 0x200000
        4: inc dword ptr [ebx]; add ebx, 4096; cmp ebx, 0x220000; jb 4b
          dec ecx; jnz 3b
        5: mov [ebx], ebp; add ebx, 4096; cmp ebx, 0x600000; jb 5b
          inc word ptr [0x8000]
          mov ah, 0x42; call ring
          mov ax, [0x8000]; sub ax, 64; jbe 6f; cmp ax, [0x9000]; je 6f; inc word ptr [0x8004]
        6: mov ax, [0x8000]; mov [0x9000], ax; mov ah, 0x43; call ring
          mov ah, 0x43; call counters; jmp round
        counters: mov bx, 0x8000; mov cx, 1; jmp disk
        ring: mov bx, 0x9000; mov cx, [0x8000]; and cx, 63; add cx, 8
        disk: mov si, offset packet; mov word ptr [si + 2], 1; mov [si + 4], bx; mov [si + 8], cx
          mov al, 0; mov dl, 0x80; int 0x13; adc word ptr [0x8004], 0; ret
        packet: .word 16, 1, 0, 0; .quad 0
        .org 510
        .word 0xaa55
        END
        ld -Ttext 0x7c00 -e 0x7c00 --oformat binary -o disk.img guest.o
        truncate -s 1M disk.img
        """;
}
