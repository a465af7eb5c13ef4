namespace Holdfast.TestRunner;

/// <summary>The counts of a run. Flaky tests are among those that passed.</summary>
internal sealed record Totals(int Passed, int Failed, int Skipped, int Flaky)
{
    public static Totals None { get; } = new(0, 0, 0, 0);

    public bool IsGreen => Failed == 0 && Passed > 0;

    public Totals Add(Totals other) =>
        new(Passed + other.Passed, Failed + other.Failed, Skipped + other.Skipped, Flaky + other.Flaky);

    public override string ToString() => $"{Passed} passed, {Failed} failed, {Skipped} skipped";
}
