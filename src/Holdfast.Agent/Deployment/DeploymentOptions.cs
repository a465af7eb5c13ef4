using Holdfast.Contracts.Deployment;

namespace Holdfast.Agent.Deployment;

/// <summary>What differs between a deployment from the command line and one through the API.</summary>
/// <param name="ScratchDirectory">Where unlinked files are created.</param>
public sealed record DeploymentOptions(string ScratchDirectory, TimeProvider Time)
{
    /// <summary>Gets whether ssh uses this account's configuration, keys and agent.</summary>
    public bool UseAccountSettings { get; init; }

    /// <summary>Gets what asks the user whether an unknown host key is right; null refuses it.</summary>
    public Func<HostKey, CancellationToken, Task<bool>>? ConfirmHostKey { get; init; }

    /// <summary>Gets what prompts for a password that the request lacks; null if nobody can be asked.</summary>
    public Func<string, CancellationToken, Task<string?>>? AskSecret { get; init; }
}
