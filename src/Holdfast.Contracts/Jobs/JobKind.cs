using Holdfast.Configuration;

namespace Holdfast.Contracts.Jobs;

/// <summary>A value of <c>run</c>: its keys, and how they become typed options. Needs no vault code.</summary>
public abstract class JobKind(string name, IReadOnlyList<PropertyRule> properties)
{
    public string Name => name;

    /// <summary>Gets its own keys. Those of other kinds are refused.</summary>
    public IReadOnlyList<PropertyRule> Properties => properties;

    /// <summary>Gets the record format that a cluster needs before it stores a job of this kind.</summary>
    public int SinceFormat { get; init; } = Cluster.Upgrades.RecordFormat.First;

    /// <summary>Gets whether its worker calls the node API, with the access of the job's user.</summary>
    public bool CallsAgent { get; init; }

    /// <summary>Reads and validates the options. The reader collects the problems.</summary>
    public abstract JobOptions Read(JobOptionsReader reader);
}

/// <inheritdoc/>
public sealed class JobKind<TOptions>(
    string name,
    IReadOnlyList<PropertyRule> properties,
    Func<JobOptionsReader, TOptions> read
) : JobKind(name, properties)
    where TOptions : JobOptions
{
    public override TOptions Read(JobOptionsReader reader) => read(reader);
}
