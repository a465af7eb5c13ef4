using System.Diagnostics;
using Holdfast.Management.Policies.Kinds;

namespace Holdfast.EndToEnd.Tests.Contract;

/// <summary>The outcome of each cell: a form in a stage. A failure is final, and stops no other cell.</summary>
internal sealed class ContractReport(IEnumerable<ItemForm> forms, Action<string> log)
{
    private readonly Stopwatch _clock = Stopwatch.StartNew();

    private readonly Dictionary<(string Form, Stage Stage), (Outcome Outcome, string Detail)> _cells = forms
        .SelectMany(_ => Enum.GetValues<Stage>(), (form, stage) => (form.Name, stage))
        .ToDictionary(cell => cell, _ => (Outcome.NotVisited, ""));

    public enum Outcome
    {
        NotVisited,
        Passed,
        Refused,
        NotRun,
        Failed,
    }

    /// <summary>Gets the cells that failed or were not visited.</summary>
    public IEnumerable<string> Problems => Describe(Outcome.Failed).Concat(Describe(Outcome.NotVisited));

    public string Totals =>
        string.Join(", ", _cells.Values.CountBy(cell => cell.Outcome).Select(sum => $"{sum.Key}: {sum.Value}"));

    public IEnumerable<string> Describe(Outcome outcome) =>
        from cell in _cells
        where cell.Value.Outcome == outcome
        select $"{cell.Key.Form} / {cell.Key.Stage}: {outcome} {cell.Value.Detail}";

    public async Task CheckAsync(string form, Stage stage, Func<Task> check, Outcome success = Outcome.Passed)
    {
        try
        {
            await check();
            Record(form, stage, success);
        }
        catch (Exception failure)
        {
            Record(form, stage, Outcome.Failed, failure.Message);
        }
    }

    public void Record(string form, Stage stage, Outcome outcome, string detail = "")
    {
        lock (_cells)
        {
            log($"{_clock.Elapsed.TotalSeconds, 4:F0} s  {form} / {stage}: {outcome} {detail}");
            if (_cells[(form, stage)].Outcome != Outcome.Failed)
                _cells[(form, stage)] = (outcome, detail);
        }
    }
}
