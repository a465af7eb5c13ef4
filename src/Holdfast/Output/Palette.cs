namespace Holdfast.Cli.Output;

/// <summary>What a state word means to whoever reads it.</summary>
internal enum Meaning
{
    Plain,
    Good,
    Changing,
    Bad,
}

/// <summary>Colour by meaning; none at all where it is not welcome.</summary>
internal sealed class Palette(bool enabled)
{
    private static readonly Dictionary<string, Meaning> Meanings = new(StringComparer.OrdinalIgnoreCase)
    {
        ["online"] = Meaning.Good, ["up"] = Meaning.Good, ["ok"] = Meaning.Good, ["member"] = Meaning.Good,
        ["healthy"] = Meaning.Good, ["blocked"] = Meaning.Bad, ["unavailable"] = Meaning.Bad,
        ["starting"] = Meaning.Changing, ["stopping"] = Meaning.Changing, ["waiting"] = Meaning.Changing, ["degraded"] = Meaning.Changing,
        ["joining"] = Meaning.Changing, ["closing"] = Meaning.Changing, ["paused"] = Meaning.Changing, ["draining"] = Meaning.Changing,
        ["frozen"] = Meaning.Bad, ["scheduled"] = Meaning.Good, ["retrying"] = Meaning.Changing, ["incomplete"] = Meaning.Changing, ["critical"] = Meaning.Bad, ["failing"] = Meaning.Bad,
        ["unresponsive"] = Meaning.Bad, ["crashed"] = Meaning.Bad, ["warning"] = Meaning.Changing, ["problem"] = Meaning.Bad, ["held"] = Meaning.Bad, ["failed"] = Meaning.Bad, ["down"] = Meaning.Bad, ["no-quorum"] = Meaning.Bad, ["fenced"] = Meaning.Bad, ["evicted"] = Meaning.Bad,
    };

    public bool Enabled { get; } = enabled;

    /// <summary>The meaning of a state; of several ("up, draining") that of the last.</summary>
    public static Meaning MeaningOf(string state) => Meanings.GetValueOrDefault(state.Split(',')[^1].Trim());

    public string Bold(string text) => Paint(TerminalWriter.Bold, text);

    public string Faint(string text) => Paint(TerminalWriter.Faint, text);

    public string Added(string text) => Paint(TerminalWriter.Green, text);

    public string Removed(string text) => Paint(TerminalWriter.Red, text);

    public string Changed(string text) => Paint(TerminalWriter.Yellow, text);

    /// <summary>Colours a word that is a state, and leaves any other.</summary>
    public string State(string word) => MeaningOf(word) switch
    {
        Meaning.Good => Added(word),
        Meaning.Bad => Removed(word),
        Meaning.Changing => Changed(word),
        _ => word,
    };

    private string Paint(char style, string text) => Enabled ? $"{style}{text}{TerminalWriter.Reset}" : text;
}
