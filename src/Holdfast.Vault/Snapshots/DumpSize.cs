namespace Holdfast.Vault.Snapshots;

/// <summary>Notices a dump that may be only an error message. Each text follows the dump's name.</summary>
public static class DumpSize
{
    public static string? FindShortfall(long bytes, long? minimum) =>
        bytes < minimum
            ? $"has only {ByteSize.Describe(bytes)}, and min-size is {ByteSize.Describe(minimum.Value)}"
            : null;

    public static string? FindShrinkage(long bytes, long? previous) =>
        bytes < previous / 10
            ? $"shrank from {ByteSize.Describe(previous.GetValueOrDefault())} to {ByteSize.Describe(bytes)}"
            : null;
}
