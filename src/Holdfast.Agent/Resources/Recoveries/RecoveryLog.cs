using System.Text;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Resources.Recoveries;

/// <summary>Reads what a command has appended to a resource's log since this object was created.</summary>
internal sealed class RecoveryLog(string path)
{
    private const int TailBytes = 16 * 1024;
    private const int KeptAtEachEnd = 300;

    private readonly long _start = new FileInfo(path) is { Exists: true } file ? file.Length : 0;

    public string Path => path;

    /// <summary>Returns the command's last error, with its code; null if it printed none.</summary>
    public string? LastError() => Last("error: ");

    public string? LastErrorCode() =>
        ReadTail().Split('\n').Select(ErrorLine.Parse).LastOrDefault(error => error is not null)?.Code;

    public string? LastWarning() => Last("warning: ");

    /// <summary>Returns the rest of the last line that starts with a prefix.</summary>
    public string? Last(string prefix)
    {
        var line = ReadTail().Split('\n').LastOrDefault(line => line.StartsWith(prefix, StringComparison.Ordinal));
        var text = line?[prefix.Length..].Trim();
        return text?.Length > 2 * KeptAtEachEnd ? $"{text[..KeptAtEachEnd]}…{text[^KeptAtEachEnd..]}" : text;
    }

    private string ReadTail()
    {
        try
        {
            using var log = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            var length = RandomAccess.GetLength(log);
            var start = length < _start ? 0 : _start; // Rotated meanwhile.
            var tail = new byte[TailBytes];
            return Encoding.UTF8.GetString(tail, 0, RandomAccess.Read(log, tail, Math.Max(start, length - TailBytes)));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
