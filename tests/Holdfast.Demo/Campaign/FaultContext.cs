using Holdfast.Demo.Replication;
using Holdfast.Lab.Hosts;

namespace Holdfast.Demo.Campaign;

/// <summary>What a fault works on, and what it reports.</summary>
/// <param name="Before">The members just before the fault.</param>
internal sealed record FaultContext(HoldfastDatabase Database, WriteLoad Load, Topology Before, Random Random)
{
    public LabHost Primary => Before.Primary;

    public LabHost Synchronous => Before.Standbys[0];

    /// <summary>Gets the choices that the fault made, for the log.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>Gets or sets whether the fault was aimed at a phase that ended first or never began.</summary>
    public bool Missed { get; set; }

    public T Pick<T>(params T[] choices) => choices[Random.Next(choices.Length)];

    /// <summary>Picks the primary in half of the cases.</summary>
    public LabHost PickMember() => Note(Pick([Primary, Primary, .. Before.Standbys]));

    public LabHost Note(LabHost host)
    {
        Notes.Add(
            $"{(host == Primary ? "primary" : host == Synchronous ? "synchronous standby" : "standby")} {host.Name}"
        );
        return host;
    }

    public Task PauseAsync(int maxMilliseconds) =>
        Task.Delay(TimeSpan.FromMilliseconds(Random.Next(maxMilliseconds)), TimeProvider.System);
}
