using System.Buffers.Binary;

namespace Holdfast.Testing;

/// <summary>What a boot sector has recorded on its disk. It counts in memory, and writes each step to the disk.</summary>
/// <param name="Conflicts">How often the disk's count was not the one in memory: two guests ran, or a stale one did.</param>
/// <param name="Shutdowns">How often it answered the power button.</param>
internal sealed record CountingGuest(int Count, int Boots, int Conflicts, int Shutdowns)
{
    /// <summary>On the serial port, these make it panic, hang with its watchdog armed, or write 32 MiB into its disk.</summary>
    /// <remarks>It echoes any other character, and sends the keys of its keyboard to the serial port.</remarks>
    public const char Panic = '!',
        Hang = '#',
        WriteFar = '+';

    /// <summary>A shell script that creates <c>disk.img</c> in the current directory.</summary>
    // SeaBIOS puts the ACPI registers PM1_STS, PM1_EN and PM1_CNT at 0x600, 0x602 and 0x604, the watchdog at 0x660,
    // and its NO_REBOOT flag at 0xfed1f410. The emulator does not check segment limits.
    public const string Script = """
        as -o guest.o <<'END'
        .intel_syntax noprefix
        .code16
          xor ax, ax; mov ds, ax; mov ss, ax; mov sp, 0x7c00
          mov dx, 0x602; mov ax, 0x100; out dx, ax
          call read; inc word ptr [0x8002]; jmp 2f
        1: sti; hlt
          call read; mov ax, [0x9000]; cmp ax, [0x8000]; je 2f
          inc word ptr [0x8004]
        2: inc word ptr [0x8000]; mov ax, [0x8000]; mov [0x9000], ax; call input; call write
          mov dx, 0x600; in ax, dx; test ah, 1; jz 1b
          inc word ptr [0x8006]; call write
          mov dx, 0x604; mov ax, 0x2000; out dx, ax
        3: hlt; jmp 3b
        input: mov ah, 1; int 0x16; jz 4f
          mov ah, 0; int 0x16; push ax; mov ah, 0x0e; int 0x10; pop ax; jmp 6f
        4: mov dx, 0x3fd; in al, dx; test al, 1; jz 7f
          mov dx, 0x3f8; in al, dx
          cmp al, 0x21; je panic; cmp al, 0x23; je hang; cmp al, 0x2b; jne 6f
          mov byte ptr [packet + 10], 1; call write; adc word ptr [0x8004], 0; mov byte ptr [packet + 10], 0; ret
        6: mov dx, 0x3f8; out dx, al
        7: ret
        panic: mov dx, 0x505; mov al, 1; out dx, al; jmp 3b
        hang: mov ebx, 0xfed1f410; mov dword ptr [ebx], 0
          mov dx, 0x672; mov ax, 2; out dx, ax; mov dx, 0x668; xor ax, ax; out dx, ax; mov dx, 0x660; out dx, ax; jmp 3b
        read: mov ax, 0x4200; jmp disk
        write: mov ax, 0x4300
        disk: mov dl, 0x80; mov si, offset packet; mov word ptr [si + 2], 1; int 0x13; ret
        packet: .word 16, 1, 0x8000, 0; .quad 1
        .org 510
        .word 0xaa55
        END
        ld -Ttext 0x7c00 -e 0x7c00 --oformat binary -o disk.img guest.o
        truncate -s 1M disk.img
        """;

    public static CountingGuest Read(string image)
    {
        using var file = File.OpenHandle(image, share: FileShare.ReadWrite);
        var sectors = new byte[1024];
        RandomAccess.Read(file, sectors, 0);
        return Parse(sectors);
    }

    /// <param name="sectors">The first two sectors of the disk.</param>
    public static CountingGuest Parse(byte[] sectors)
    {
        return new(Word(0), Word(2), Word(4), Word(6));

        int Word(int offset) => BinaryPrimitives.ReadUInt16LittleEndian(sectors.AsSpan(512 + offset));
    }
}
