using System.Text;
using Holdfast.Configuration;

namespace Holdfast.Cli.CommandLine;

/// <summary>Standard input for tokens, passwords and addresses. An endless line must not fill the memory.</summary>
internal sealed class LimitedLineReader(TextReader input) : TextReader
{
    private bool _afterCarriageReturn;

    public override int Read() => input.Read();

    public override int Peek() => input.Peek();

    /// <exception cref="HoldfastException">Code <c>file.too-large</c>.</exception>
    public override string? ReadLine()
    {
        // Peeking for the second half of CR LF would block on a pipe, so the next call skips it.
        var next = input.Read();
        if (_afterCarriageReturn && next == '\n')
            next = input.Read();

        var line = new StringBuilder();
        for (; next is not (-1 or '\r' or '\n'); next = input.Read())
        {
            if (line.Append((char)next).Length > ConfigurationText.MaxBytes)
                throw new HoldfastException(
                    ErrorKind.Invalid,
                    "file.too-large",
                    $"A line of standard input is longer than {ConfigurationText.MaxBytes >> 20} MiB.",
                    "Check what is piped into the command."
                );
        }

        _afterCarriageReturn = next == '\r';
        return next == -1 && line.Length == 0 ? null : line.ToString();
    }
}
