namespace Holdfast.Contracts.Helpers;

/// <summary>The vault that a helper opens.</summary>
/// <param name="Location">A directory or a URL.</param>
/// <param name="PasswordFile">A path, or the reference of a sealed password.</param>
public sealed record VaultTarget(string Location, string PasswordFile);
