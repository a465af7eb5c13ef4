using System.Text;

namespace Holdfast.Sync.Remote;

/// <summary>The line that a server sends before HTTP/2 begins. It lists the protocol versions that it serves.</summary>
internal static class Greeting
{
    public const string UnexpectedOutputCode = "sync.unexpected-output";

    private const string Prefix = "holdfast-sync ";
    private const string Version = "v1";
    private const int MaxLength = 200;

    public static async Task WriteAsync(Stream stream, CancellationToken cancellationToken)
    {
        await stream.WriteAsync(Encoding.ASCII.GetBytes($"{Prefix}{Version}\n"), cancellationToken);
        await stream.FlushAsync(cancellationToken);
    }

    /// <exception cref="IOException">The stream ended first.</exception>
    /// <exception cref="HoldfastException">The server sent something else, or serves only other versions.</exception>
    public static async Task ReadAsync(Stream stream, string peer, CancellationToken cancellationToken)
    {
        // Byte by byte, because what follows belongs to HTTP/2.
        var bytes = new byte[MaxLength];
        var length = 0;
        while (length < MaxLength && (length == 0 || bytes[length - 1] != '\n'))
        {
            if (await stream.ReadAsync(bytes.AsMemory(length, 1), cancellationToken) == 0)
                break;
            length++;
        }

        if (length == 0)
            throw new EndOfStreamException("it closed the connection");

        var line = string.Concat(Encoding.UTF8.GetString(bytes, 0, length).Where(c => !char.IsControl(c)));
        if (!line.StartsWith(Prefix, StringComparison.Ordinal))
        {
            var text = line.Split(Prefix)[0] is { Length: > 0 } printed ? $"'{printed}'" : "an empty line";
            throw new HoldfastException(
                ErrorKind.Conflict,
                UnexpectedOutputCode,
                $"The sync protocol cannot start, because {peer} printed {text}.",
                "Make its login scripts, such as ~/.bashrc, print nothing when the shell is not interactive."
            );
        }

        var versions = line[Prefix.Length..];
        if (!versions.Split(' ').Contains(Version))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "sync.protocol-version",
                $"Holdfast on {peer} supports sync protocol {versions}, but this program supports {Version}.",
                "Install the same version of Holdfast on both machines."
            );
        }
    }
}
