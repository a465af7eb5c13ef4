using System.Diagnostics;
using System.Globalization;
using System.Text;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Reliability.Tests.Comparison;

/// <summary>A tree with whatever a file system allows, changed as people and programs change theirs. The changes are scripts of bash, so that what a seed found can be read and run by hand.</summary>
/// <remarks>Steps are made of what was there when the script was: some of them fail because an earlier one took their file away, which is as it should be.</remarks>
internal sealed class AnyTree : IDisposable
{
    private const int LongestName = 255;

    private static readonly string[] Names =
    [
        "a", "A", "b", "B", "ab", "file", "File", "with space", "-rf", "*", "[x]", "back\\slash", "'quote\"", "new\nline", "tab\t", " ", "..x", ".hidden", "$HOME", "%41", "<&>", "CON", "trailing.",
        "gr\u00fc\u00dfe", "gru\u0308\u00dfe", "\u65e5\u672c", "\U0001f600", "\u00a0", "\u2028", "\uff5e", "\ue000", "\x01\x7f",
        "\ufffd", "\udcff\udcfe", "half\udcc3", "\udced\udca0\udc80",
    ];

    // The last ones are no UTF-8. Where a link leads to such a name, restic 0.14 loses it; we write it as later ones do (linktarget_raw).
    private static readonly int NamesOfText = Names.Length - 3;

    // In restic's patterns U+FFFD stands for any byte that is no text.
    private static readonly string[] Patterns = [.. Names[..NamesOfText].Where(name => name != "*" && name[^1] != '\ufffd' && !char.IsSurrogate(name[^1]))];

    // ext4 holds none before the first, restic 0.14 restores none after the last.
    private static readonly string[] Times =
    [
        "1901-12-13 20:45:53.000000001", "1969-12-31 23:59:59.999999999", "1969-07-20 20:17:40.123456789", "1970-01-01 00:00:00", "2001-02-03 04:05:06.000000007", "2024-02-29 12:00:00.1", "2038-01-19 03:14:08.5", "2261-12-31 00:00:00",
    ];

    private static readonly string[] Modes = ["000", "400", "600", "644", "755", "777", "1777", "2775", "4755", "6711", "7000"];

    // No name that is no UTF-8: the format holds them as text, and both programs lose it.
    private static readonly (string Name, string Hex)[] Attributes =
    [
        ("user.colour", "626C7565"), ("user.empty", ""), ("user.binary", "00FF10"), ("trusted.note", "01"),
        // cap_net_bind_service=ep, as the kernel stores it.
        ("security.capability", "0100000200040000000000000000000000000000"),
        ("system.posix_acl_access", "0200000001000600FFFFFFFF020006003930000004000400FFFFFFFF10000600FFFFFFFF20000400FFFFFFFF"),
        ("system.posix_acl_default", "0200000001000700FFFFFFFF020006003930000004000500FFFFFFFF10000700FFFFFFFF20000500FFFFFFFF"),
    ];

    private readonly string _path;
    private readonly Random _random;
    private int _contents;

    public AnyTree(string path, Random random)
    {
        (_path, _random) = (path, random);
        Directory.CreateDirectory(path);
    }

    public string Path => _path;

    /// <summary>Gets what was done last.</summary>
    public string Script { get; private set; } = "";

    /// <summary>Mounts another file system in it, and a directory from beside it.</summary>
    public void Mount() => Run("mkdir mounted bound ../beside; mount -t tmpfs -o size=64M holdfast-test mounted; mount --bind ../beside bound");

    public void Dispose() => Run("umount -l bound; umount -l mounted");

    /// <summary>A pattern that some names there fit, but not all.</summary>
    public string AnyPattern()
    {
        var name = Patterns[_random.Next(Patterns.Length)];
        return _random.Next(3) == 0 ? "*" + name[^1..] : name;
    }

    /// <summary>Changes it.</summary>
    public void Change(int steps)
    {
        var there = TreePicture.ListOf(_path);
        var script = new StringBuilder();
        for (var step = 0; step < steps; step++) script.AppendLine(Step(there));
        Script = script.ToString();
        Run(Script);
        for (var number = 0; number < steps / 5; number++) ChangeAttribute(there);
        if (_random.Next(4) == 0) MakeSocket();
    }

    private void Run(string script) =>
        TestProcess.Run(new ProcessStartInfo("/bin/bash", ["-c", "exec 2> /dev/null; " + script]) { WorkingDirectory = _path, Environment = { ["LC_ALL"] = "C.UTF-8", ["TZ"] = "UTC" } });

    private string Step(IReadOnlyList<(string Path, NodeType Type)> there)
    {
        var file = Any(there, NodeType.File);
        var thing = Any(there, null);
        var fresh = Fresh(there);

        // A name may be taken by now. Opening a FIFO would block, and a device node may be a real disk's.
        var guard = $"""for f in {file} {fresh}; do [[ -p $f || -b $f ]] && rm "$f"; done; """;
        return guard + _random.Next(30) switch
        {
            <= 4 => $"{Content(_random.Next(2_000))} > {fresh}",
            5 => $"{Content(_random.Next(524_200, 524_400))} > {fresh}", // About the shortest chunk.
            6 => $"{Content(_random.Next(3_000_000))} > {fresh}",
            7 => $": > {fresh}",
            // Other content, and the length and time that it had.
            8 or 9 => $"""l=$(stat -c %s {file}); touch -r {file} ../stamp; {Content(100_000)} | head -c "$l" | dd of={file} conv=notrunc bs=64k status=none; touch -r ../stamp {file}""",
            10 => $"{Content(_random.Next(5_000))} >> {file}",
            11 => $"truncate -s {_random.Next(700_000)} {file}",
            12 => $"fallocate -p -o {_random.Next(100_000)} -l {_random.Next(1, 900_000)} {file}",
            13 => $"truncate -s {_random.Next(12_000_000)} {fresh}; printf x | dd of={fresh} bs=1 seek={_random.Next(9_000_000)} conv=notrunc status=none",
            14 => $"mv -T {file} {Any(there, NodeType.File)}",
            15 => $"mv -T {thing} {fresh}",
            16 => $"rm -rf {thing}; {Content(100)} > {thing}",
            17 => $"rm -rf {thing}; mkdir {thing}; {Content(100)} > {thing}/in",
            18 => $"rm -rf {thing}",
            19 or 20 => $"ln {file} {fresh}",
            21 => $"ln -s {Quote(_random.Next(4) switch { 0 => new string('x', 3000), 1 => "/nowhere/at all", 2 => ".", _ => "../" + Names[_random.Next(NamesOfText)] })} {fresh}",
            22 => $"ln {Any(there, NodeType.SymbolicLink)} {fresh}",
            23 => _random.Next(3) switch { 0 => $"mkfifo {fresh}", 1 => $"mknod {fresh} b {_random.Next(4000)} {_random.Next(900_000)}", _ => $"mknod {fresh} c 1 3" },
            24 => $"chmod {Modes[_random.Next(Modes.Length)]} {thing}",
            25 => $"chown -h {(uint)_random.NextInt64(uint.MaxValue)}:{_random.Next(70_000)} {thing}",
            26 => $"touch -h -d '{Times[_random.Next(Times.Length)]}' {thing}",
            27 => $"mkdir -p {fresh}{string.Concat(Enumerable.Repeat("/d", _random.Next(60)))}",
            28 => $"mkdir {fresh}; for i in $(seq {_random.Next(300)}); do echo $i > {fresh}/$i; done",
            _ => $"mkdir {fresh}",
        };
    }

    /// <summary>Numbers from one that never was before: compressible, and the same for a seed.</summary>
    private string Content(int bytes) => $"seq {++_contents * 1_000_000L} {(_contents + 1) * 1_000_000L} | head -c {bytes}";

    private string Any(IReadOnlyList<(string Path, NodeType Type)> there, NodeType? type)
    {
        var fitting = type is null ? there : [.. there.Where(thing => thing.Type == type)];
        return fitting.Count == 0 ? "./none" : Quote("./" + fitting[_random.Next(fitting.Count)].Path);
    }

    private string Fresh(IReadOnlyList<(string Path, NodeType Type)> there)
    {
        List<string> directories = ["", .. there.Where(thing => thing.Type == NodeType.Directory).Select(thing => thing.Path + "/")];
        var name = Names[_random.Next(Names.Length)];
        if (_random.Next(12) == 0) name = name.All(char.IsAscii) ? name.PadRight(LongestName, 'z') : name;
        return Quote("./" + directories[_random.Next(directories.Count)] + name);
    }

    private void ChangeAttribute(IReadOnlyList<(string Path, NodeType Type)> there)
    {
        if (there.Count == 0) return;
        var (name, hex) = Attributes[_random.Next(Attributes.Length)];
        var path = LinuxPath.Of($"{_path}/{there[_random.Next(there.Count)].Path}");
        SetAttribute(path, LinuxPath.Of(name), _random.Next(4) == 0 ? null : Convert.FromHexString(hex));
    }

    // What a thing cannot have, or is gone, is refused: so it has none.
    private static unsafe void SetAttribute(LinuxPath path, LinuxPath name, byte[]? value)
    {
        fixed (byte* at = path.Terminated, key = name.Terminated, bytes = value)
        {
            _ = value is null ? LibC.lremovexattr(at, key) : LibC.lsetxattr(at, key, bytes, (nuint)value.Length, 0);
        }
    }

    private unsafe void MakeSocket()
    {
        fixed (byte* path = LinuxPath.Of(string.Create(CultureInfo.InvariantCulture, $"{_path}/socket{_contents}")).Terminated) _ = LibC.mknodat(LibC.AtCurrentDirectory, path, 0xC1FF, 0);
    }

    private static string Quote(string path)
    {
        var quoted = new StringBuilder("$'");
        foreach (var value in ByteText.Encode(path))
        {
            if (char.IsAsciiLetterOrDigit((char)value) || value is (byte)'/' or (byte)'.') quoted.Append((char)value);
            else quoted.Append(CultureInfo.InvariantCulture, $"\\x{value:x2}");
        }

        return quoted.Append('\'').ToString();
    }
}
