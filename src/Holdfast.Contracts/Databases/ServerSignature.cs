namespace Holdfast.Contracts.Databases;

/// <summary>How a role's declaration shows that it runs an engine's server, and where that has its data.</summary>
/// <param name="Programs">The programs in the command of a process or script resource.</param>
/// <param name="DataOptions">The options of those programs that name the data directory.</param>
/// <param name="Services">The first words of the names of its systemd units.</param>
/// <param name="OcfAgent">The name of its OCF resource agent.</param>
/// <param name="OcfDataParameter">That agent's parameter for the data directory.</param>
public sealed record ServerSignature(
    IReadOnlyList<string> Programs,
    IReadOnlyList<string> DataOptions,
    IReadOnlyList<string> Services,
    string OcfAgent,
    string OcfDataParameter
)
{
    /// <summary>Gets the environment variable that can name the data directory.</summary>
    public string? DataVariable { get; init; }

    /// <summary>Gets whether a program counts only with a data directory, because an account has its name.</summary>
    public bool RequiresData { get; init; }
}
