using System.Text;

namespace Holdfast.Linux.Processes;

/// <summary>The end of a program's diagnostic output, in bounded memory. Thread safe.</summary>
public sealed class OutputTail
{
    /// <summary>The most characters that are kept. Beyond that, the older half is dropped.</summary>
    public const int MaxLength = 1 << 20;

    private readonly StringBuilder _text = new();

    /// <summary>Reads a stream to its end.</summary>
    public async Task ReadAsync(StreamReader reader, CancellationToken cancellationToken)
    {
        var buffer = new char[4096];
        while (await reader.ReadAsync(buffer, cancellationToken) is > 0 and var length)
        {
            lock (_text)
            {
                if (_text.Append(buffer, 0, length).Length > MaxLength)
                    _text.Remove(0, MaxLength / 2);
            }
        }
    }

    /// <summary>Returns the text read so far.</summary>
    public override string ToString()
    {
        lock (_text)
            return _text.ToString();
    }
}
