using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Vault.Locks;

namespace Holdfast.Cli.Vaults;

/// <summary><c>--retry-lock</c> and <c>--no-lock</c>.</summary>
internal sealed class LockOptions
{
    private readonly DurationOption _retry = new("--retry-lock", "How long to wait for a locked vault.", TimeSpan.Zero)
    {
        AcceptsBareZero = true,
    };

    private readonly Option<bool> _disable = new("--no-lock")
    {
        Description = "Read without locking the vault. Commands that need the lock to protect data refuse it.",
    };

    public void AddTo(Command command)
    {
        command.Add(_retry);
        command.Add(_disable);
    }

    public bool IsDisabled(Invocation run) => run.Get(_disable);

    public LockPolicy Read(Invocation run, Action<string> log) =>
        new()
        {
            IsDisabled = IsDisabled(run),
            RetryFor = run.Get(_retry),
            OnWait = (held, limit) => log($"{held.Message} Waiting up to {Durations.Format(limit)}."),
        };
}
