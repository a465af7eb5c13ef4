using Holdfast.Vault.Trees;

namespace Holdfast.Cli.CommandLine;

/// <summary>Recovers the bytes of file names in arguments. The runtime replaces invalid UTF-8 with U+FFFD.</summary>
internal static class RawArguments
{
    private static readonly string[] FileCommands = ["backup", "restore", "ls", "find", "dump", "diff", "sync"];

    /// <summary>Returns the arguments of this process, as <see cref="ByteText"/> for commands on files.</summary>
    public static string[] Recover(string[] decoded)
    {
        if (
            !Array.Exists(decoded, argument => argument.Contains('\uFFFD'))
            || !FileCommands.Contains(CommandOf(decoded))
        )
            return decoded;

        // Each argument ends in a zero byte. Those of the host, such as "dotnet holdfast.dll", come first.
        var all = ByteText.Decode(File.ReadAllBytes("/proc/self/cmdline")).Split('\0');
        return all[^(decoded.Length + 1)..^1];
    }

    private static string? CommandOf(string[] arguments) =>
        Array.Find(ArgumentOrder.CommandFirst(HoldfastCommandLine.Build(), arguments), word => !word.StartsWith('-'));

    /// <summary>Returns the bytes of an environment variable, given the value that the runtime decoded.</summary>
    public static byte[] BytesOfVariable(string name, string decoded)
    {
        var entry = decoded.Contains('\uFFFD')
            ? Array.Find(ByteText.Decode(File.ReadAllBytes("/proc/self/environ")).Split('\0'), one =>
                one.StartsWith(name + "=", StringComparison.Ordinal)
            )
            : null;
        return ByteText.Encode(entry is null ? decoded : entry.AsSpan(name.Length + 1));
    }
}
