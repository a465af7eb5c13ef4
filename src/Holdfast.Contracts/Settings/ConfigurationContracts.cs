namespace Holdfast.Contracts.Settings;

/// <param name="Warnings">What was left out or masked, or is valid only in this cluster.</param>
public sealed record ConfigurationExport(string Yaml, IReadOnlyList<string> Warnings);

/// <param name="Name">What errors call it.</param>
public sealed record ConfigurationFile(string Name, string Text);

/// <param name="Secrets">
/// The values of the references to files and variables, by their key, such as <c>vaults.office.password</c>.
/// </param>
/// <param name="CreateVaults">Vaults to initialize if they are neither registered nor at their location.</param>
/// <param name="Prune">Whether to delete what the files do not have.</param>
/// <param name="Removals">From the dry run. A prune that would delete anything else is refused.</param>
public sealed record ConfigurationRequest(
    IReadOnlyList<ConfigurationFile> Files,
    IReadOnlyDictionary<string, string>? Secrets = null,
    IReadOnlyList<string>? CreateVaults = null,
    bool Prune = false,
    IReadOnlyList<string>? Removals = null
)
{
    public override string ToString() => nameof(ConfigurationRequest);
}
