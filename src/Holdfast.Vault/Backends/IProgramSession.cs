namespace Holdfast.Vault.Backends;

/// <summary>A protocol session with one run of a <see cref="VaultProgram"/>. Disposing it ends the program.</summary>
internal interface IProgramSession : IAsyncDisposable
{
    /// <summary>Gets whether it can still take requests.</summary>
    bool IsOpen { get; }
}
