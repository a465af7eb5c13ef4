namespace Holdfast.Contracts.Jobs;

/// <summary>Names the files that kept changing during a backup, in a run's result and in coverage.</summary>
public static class ChangedFilesText
{
    private const int MaxNames = 3;

    /// <summary>Returns a clause, for at least one file.</summary>
    public static string Of(IReadOnlyList<string> files) =>
        ControlCharacters.EscapeLine(string.Join(", ", files.Take(MaxNames)))
        + (files.Count > MaxNames ? " and more files" : "")
        + " kept changing and may be inconsistent";

    public static string Notice(string item, IReadOnlyList<string> files) =>
        $"In the newest backup of {item}, {Of(files)}. "
        + "Use a volume snapshot, save a dump with a pre-command, or exclude what you do not need.";
}
