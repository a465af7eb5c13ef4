using System.Buffers.Binary;

namespace Holdfast.Testing;

/// <summary>What a boot sector has recorded on its disk. It counts in memory, and writes each step to the disk.</summary>
/// <param name="Conflicts">How often the disk's count was not the one in memory: two guests ran, or a stale one did.</param>
/// <param name="Shutdowns">How often it answered the power button.</param>
internal sealed record CountingGuest(int Count, int Boots, int Conflicts, int Shutdowns)
{
    /// <summary>A shell script that creates <c>disk.img</c> in the current directory.</summary>
    // SeaBIOS puts the ACPI registers PM1_STS, PM1_EN and PM1_CNT at 0x600, 0x602 and 0x604.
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
        2: inc word ptr [0x8000]; mov ax, [0x8000]; mov [0x9000], ax; call write
          mov dx, 0x600; in ax, dx; test ah, 1; jz 1b
          inc word ptr [0x8006]; call write
          mov dx, 0x604; mov ax, 0x2000; out dx, ax
        3: hlt; jmp 3b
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
