using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Nodes;
using Holdfast.Protection.Reporting;
using Holdfast.Vault.Trees;

namespace Holdfast.Cli.Output;

/// <summary>Where a command's result goes, for a person or for a program.</summary>
internal sealed class Report(Surroundings surroundings, bool json)
{
    public bool Json { get; } = json;

    /// <summary>Gets whether progress and success messages are hidden.</summary>
    public bool Quiet { get; init; }

    /// <summary>Gets how often <c>--verbose</c> was given.</summary>
    public int Verbosity { get; init; }

    public int Width => surroundings.Width;

    public Palette Palette { get; } = new(surroundings.Colour);

    /// <summary>Gets whether things may move on the screen.</summary>
    public bool Live => surroundings.OutIsTerminal && !Json && !Quiet;

    public TextWriter Out => surroundings.Out;

    /// <summary>Gets the output without escaping, for cursor movement. Whoever writes here escapes the text that it shows.</summary>
    public TextWriter Screen => Out is TerminalWriter terminal ? terminal.Raw : Out;

    /// <summary>Prints one result: the document, or what <paramref name="draw"/> writes for a person.</summary>
    public void Result<T>(T result, JsonTypeInfo<T> type, Action<T> draw)
    {
        if (Json) JsonLine(result, type);
        else draw(result);
    }

    /// <summary>Prints a message of a contract, which needs no serializer of its own.</summary>
    public void Result<T>(T result, Action<T> draw)
    {
        if (Json) JsonLine(result);
        else draw(result);
    }

    public void Done(Done done) => Result(done, result =>
    {
        Info(result.Message);
        if (result.Warning is { } warning) Warn(warning);
    });

    public void Line(string text = "")
    {
        if (!Json) Out.WriteLine(text);
    }

    /// <summary>Prints a progress or success message, which <c>--quiet</c> hides.</summary>
    public void Info(string text = "")
    {
        if (!Quiet) Line(text);
    }

    /// <summary>Prints a line only with <c>--verbose</c>.</summary>
    public void Detail(string text)
    {
        if (Verbosity > 0) Line(text);
    }

    /// <summary>Prints one line of JSON, at once: readers of a stream wait for it.</summary>
    public void JsonLine<T>(T value, JsonTypeInfo<T> type)
    {
        Out.WriteLine(JsonSerializer.Serialize(value, type));
        Out.Flush();
    }

    /// <summary>The same for a message of a contract.</summary>
    public void JsonLine<T>(T value) => JsonLine(value, ClientJson.ForPrinting<T>());

    /// <summary>Prints a document that is JSON already.</summary>
    public void JsonText(string document) => Out.WriteLine(document.Trim());

    /// <summary>A name as standard output takes it: for a person's eyes on a terminal, else as it is, for programs.</summary>
    public string Name(string name) => surroundings.OutIsTerminal ? NameText.ForPeople(name) : ByteText.ToPrintable(name);

    /// <summary>Something the person should know, beside the result.</summary>
    public void Warn(string sentence) => surroundings.Error.WriteLine("warning: " + sentence);

    /// <summary>Prints warnings that may quote file names from a backup.</summary>
    public void WarnAll(IEnumerable<string> warnings)
    {
        foreach (var warning in warnings) Warn(Name(warning));
    }
}
