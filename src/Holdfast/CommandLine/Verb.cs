using System.CommandLine;

namespace Holdfast.Cli.CommandLine;

/// <summary>A command that does something, with the examples that its help shows.</summary>
internal sealed class Verb : Command
{
    private Func<Invocation, CancellationToken, Task<string[]>>? _preview;

    public Verb(string name, string description, params string[] examples)
        : base(name, description) => Examples = examples;

    /// <summary>Gets or sets complete command lines, the simplest first.</summary>
    public IReadOnlyList<string> Examples { get; set; }

    /// <summary>Gets or sets whether the options before one of its subcommands belong to that subcommand.</summary>
    public bool IsAlsoGroup { get; set; }

    /// <summary>Gets whether it can delete or overwrite data, configuration or credentials, or stop or fence something.</summary>
    public bool IsDestructive { get; private set; }

    /// <summary>Marks it as destructive, and adds <c>--dry-run</c> and <c>--yes</c> unless it already has them.</summary>
    /// <param name="preview">
    /// Runs instead of the action in a dry run, and returns the effects. Without it, the action must check <see cref="Invocation.IsDryRun"/>.
    /// </param>
    public Verb Destructive(Func<Invocation, CancellationToken, Task<string[]>>? preview = null)
    {
        (IsDestructive, _preview) = (true, preview);
        if (Options.All(option => option.Name != DryRun.OptionName)) Add(DryRun.Option());
        if (Options.All(option => option.Name != Confirmation.OptionName)) Add(Confirmation.UnusedOption("-y"));
        return this;
    }

    /// <summary>Sets what it does; when it returns, that is success.</summary>
    public Verb Does(Func<Invocation, CancellationToken, Task> action) => Does(async (run, cancellationToken) =>
    {
        await action(run, cancellationToken);
        return (int)ExitCode.Ok;
    });

    /// <summary>Sets what it does, with an exit code of its own.</summary>
    public Verb Does(Func<Invocation, CancellationToken, Task<int>> action)
    {
        SetAction((parsed, cancellationToken) =>
        {
            var run = Invocation.Current(parsed);
            return _preview is not null && run.IsDryRun ? PreviewAsync(run, cancellationToken) : action(run, cancellationToken);
        });
        return this;
    }

    private async Task<int> PreviewAsync(Invocation run, CancellationToken cancellationToken)
    {
        DryRun.Show(run, await _preview!(run, cancellationToken));
        return (int)ExitCode.Ok;
    }
}
