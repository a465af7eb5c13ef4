using Holdfast.Blocks.Tests.Support;

namespace Holdfast.Blocks.Tests.VirtualMachines;

/// <summary>Assembles guests that boot in a moment, and backs them up. A BIOS guest is a sequence of steps.</summary>
internal static class TinyGuests
{
    public const string Hang = "1: sti; hlt; jmp 1b";
    public const string Reset = "mov dx, 0xcf9; mov al, 6; out dx, al";
    public const string Panic = "mov dx, 0x505; mov al, 1; out dx, al";
    public const string WaitTenSeconds = "sti; mov ah, 0x86; mov cx, 0x98; mov dx, 0x9680; int 0x15";
    public const string WriteDisk = "mov word ptr [0x8000], 0x1234; mov ax, 0x4300; call disk";

    // SeaBIOS puts the ACPI registers PM1_STS, PM1_EN and PM1_CNT at 0x600, 0x602 and 0x604.
    public const string PowerOff = "mov dx, 0x604; mov ax, 0x2000; out dx, ax; 1: hlt; jmp 1b";
    public const string AwaitPowerButton = """
        mov dx, 0x602; mov ax, 0x100; out dx, ax
        1: sti; hlt; mov dx, 0x600; in ax, dx; test ah, 1; jz 1b
        """;

    public const string PowerOffIfDiskWasWritten = $"""
        mov ax, 0x4200; call disk; cmp word ptr [0x8000], 0x1234; jne 2f
        {PowerOff}
        2:
        """;

    public const string UefiVariable = "HoldfastTest";

    /// <summary>The first boot sets a variable and prints a line. A boot that finds the variable powers off.</summary>
    private const string UefiSource = $$"""
        .intel_syntax noprefix
        .globl start
        start: sub rsp, 72; mov rbx, rdx; mov rsi, [rbx + 88]
            lea rcx, [rip + name]; lea rdx, [rip + guid]; xor r8, r8
            lea r9, [rsp + 48]; mov qword ptr [r9], 8; lea rax, [rsp + 56]; mov [rsp + 32], rax
            call [rsi + 72] # GetVariable
            test rax, rax; jnz 1f
            mov ecx, 2; xor edx, edx; xor r8, r8; xor r9, r9
            call [rsi + 104] # ResetSystem
        1:  lea rcx, [rip + name]; lea rdx, [rip + guid]; mov r8, 7; mov r9, 1; mov [rsp + 32], rdx
            call [rsi + 88] # SetVariable
            mov rcx, [rbx + 64]; lea rdx, [rip + text]
            call [rcx + 8] # OutputString
            lea rcx, [rip + done]; lea rdx, [rip + guid]; mov r8, 7; mov r9, 1; mov [rsp + 32], rdx
            call [rsi + 88]
        2:  hlt; jmp 2b
        .balign 8
        guid: .quad 0x1122334455667788, 0x99aabbccddeeff00
        name: .string16 "Booted"
        done: .string16 "{{UefiVariable}}"
        text: .string16 "UEFI guest is up\r\n"
        """;

    public static string PrintOnScreen(string text) => ForEachCharacter(text, "mov ah, 0x0e; mov bx, 7; int 0x10");

    public static string PrintOnSerial(string text) => ForEachCharacter(text, "mov dx, 0x3f8; out dx, al");

    /// <summary>Continues if exactly this text is typed, and otherwise hangs.</summary>
    public static string AwaitTyping(string text) =>
        ForEachCharacter(text, "mov bl, al; mov ah, 0; int 0x16; cmp al, bl; 4: jne 4b");

    public static async Task<string> BackUpBiosGuestAsync(this Workspace workspace, params string[] steps)
    {
        var source = $"""
            .intel_syntax noprefix
            .code16
            xor ax, ax; mov ds, ax; mov ss, ax; mov sp, 0x7c00; cld
            {string.Join('\n', steps)}
            {Hang}
            disk: mov dl, 0x80; mov si, offset packet; int 0x13; ret
            packet: .word 16, 1, 0x8000, 0; .quad 1
            .org 510
            .word 0xaa55

            """;
        return await workspace.BackUpDiskAsync(
            source,
            "ld -Ttext 0x7c00 -e 0x7c00 --oformat binary -o disk.img guest.o; truncate -s 1M disk.img"
        );
    }

    public static Task<string> BackUpUefiGuestAsync(this Workspace workspace, string loader = "BOOTX64.EFI") =>
        workspace.BackUpDiskAsync(
            UefiSource + "\n",
            $"""
            objcopy -O pe-x86-64 guest.o
            ld -m i386pep --subsystem 10 -e start -s -o guest.efi guest.o
            truncate -s 4M disk.img
            printf 'label: gpt\nstart=2048, size=4096, type=U\n' | sfdisk -q --no-tell-kernel disk.img
            mformat -i disk.img@@1M -T 4096 -h 2 -s 32
            mmd -i disk.img@@1M ::EFI ::EFI/BOOT
            mcopy -i disk.img@@1M guest.efi ::EFI/BOOT/{loader}
            """
        );

    /// <summary>The same guest on a disk with sectors of 4096 bytes, in a qcow2 file that is not named so.</summary>
    public static Task<string> BackUpLargeSectorGuestAsync(this Workspace workspace) =>
        workspace.BackUpDiskAsync(
            UefiSource + "\n",
            """
            objcopy -O pe-x86-64 guest.o
            ld -m i386pep --subsystem 10 -e start -s -o guest.efi guest.o
            truncate -s 8M disk.raw
            printf 'g\nn\n1\n256\n1279\nt\nuefi\nw\n' | fdisk --sector-size 4096 disk.raw
            mkfs.fat -C -S 4096 esp 4096
            mmd -i esp ::EFI ::EFI/BOOT
            mcopy -i esp guest.efi ::EFI/BOOT/BOOTX64.EFI
            dd if=esp of=disk.raw bs=1M seek=1 conv=notrunc
            qemu-img convert -O qcow2 disk.raw disk.img
            """
        );

    /// <summary>Runs a script that creates <c>disk.img</c> in a new directory, and backs that file up.</summary>
    public static async Task<string> BackUpDiskAsync(this Workspace workspace, string script)
    {
        var directory = Directory.CreateDirectory(workspace[$"guest-{Guid.NewGuid():N}"]).FullName;
        (await workspace.RunAsync("sh", "-ec", $"PATH=$PATH:/usr/sbin; cd \"$0\"\n{script}", directory)).Succeeded();
        return await workspace.BackUpAsync("--image", Path.Join(directory, "disk.img"));
    }

    private static Task<string> BackUpDiskAsync(this Workspace workspace, string source, string script) =>
        workspace.BackUpDiskAsync($"as -o guest.o <<'END'\n{source}END\n{script}");

    private static string ForEachCharacter(string text, string action) =>
        $"""
            call 1f; .byte {string.Join(", ", text.Select(character => (int)character))}, 0
            1: pop si
            2: lodsb; test al, al; jz 3f; {action}; jmp 2b
            3:
            """;
}
