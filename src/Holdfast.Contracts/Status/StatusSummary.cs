namespace Holdfast.Contracts.Status;

/// <summary>The output of <c>holdfast status</c>: the three questions of the console's overview.</summary>
/// <param name="Needs">What needs attention, the most urgent first.</param>
public sealed record StatusSummary(
    string Cluster,
    StatusAnswer Running,
    StatusAnswer Protected,
    IReadOnlyList<Need> Needs
);

/// <param name="Verdict">yes, partly, unknown or no: the worst of its checks.</param>
public sealed record StatusAnswer(string Verdict, IReadOnlyList<StatusCheck> Checks);

public sealed record StatusCheck(string Title, string Verdict, string Text);
