using YamlDotNet.Core;

namespace Holdfast.Configuration;

/// <summary>A syntax error or an exceeded limit. The message continues a sentence that begins with the file name.</summary>
public sealed class YamlLoadException(string message, int line = 0, int column = 0) : Exception(message)
{
    public YamlLoadException(string message, Mark place)
        : this(message, (int)place.Line, (int)place.Column) { }

    /// <summary>Gets the line, from 1; 0 for the whole file.</summary>
    public int Line => line;

    public int Column => column;
}
