using System.Collections.ObjectModel;
using System.Diagnostics;

namespace Holdfast.Linux.Processes;

/// <summary>A program to start. No shell is involved.</summary>
/// <param name="Program">A path, or a name that .NET looks up in this process's <c>PATH</c>.</param>
/// <param name="Arguments">Passed unchanged. Every local user can read them, so they must hold no secret.</param>
public sealed record ProcessSpec(string Program, IEnumerable<string> Arguments)
{
    /// <summary>The <c>PATH</c> for a program that does not inherit the environment.</summary>
    public const string SystemPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /// <summary>Gets the working directory. The default is this process's.</summary>
    public string? WorkingDirectory { get; init; }

    /// <summary>Gets whether the program inherits this process's environment. The default is true.</summary>
    public bool InheritEnvironment { get; init; } = true;

    /// <summary>Gets the variables to set. A null value removes an inherited variable.</summary>
    public IReadOnlyDictionary<string, string?> Environment { get; init; } = ReadOnlyDictionary<string, string?>.Empty;

    /// <summary>Gets the user to run as. The default is this process's; any other needs root.</summary>
    public ProcessUser? User { get; init; }

    /// <summary>Gets the file that is executed: the program, or <c>setpriv</c> when it runs as another user.</summary>
    public string FileName => User is null ? Program : ProcessUser.Setpriv;

    internal void ApplyTo(ProcessStartInfo start)
    {
        start.FileName = FileName;
        start.WorkingDirectory = WorkingDirectory;
        foreach (var argument in User is null ? Arguments : [.. User.SetprivOptions(), "--", Program, .. Arguments])
            start.ArgumentList.Add(argument);

        if (!InheritEnvironment)
            start.Environment.Clear();
        foreach (var (name, value) in Environment)
        {
            if (value is null)
                start.Environment.Remove(name);
            else
                start.Environment[name] = value;
        }
    }
}
