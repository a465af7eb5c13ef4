using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Settings;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Declarations;

/// <summary>Joins files into one text, which is validated as a whole, and finds the file of a position in it.</summary>
public sealed partial class ConfigurationFiles
{
    /// <summary>What readers call the joined text.</summary>
    public const string JoinedName = "declaration";

    private readonly List<(string Name, int LinesBefore)> _starts = [];

    /// <exception cref="HoldfastException">One of several files is not valid YAML.</exception>
    public ConfigurationFiles(IReadOnlyList<ConfigurationFile> files)
    {
        // In the joined text, an open bracket or quote would be noticed only in the next file.
        if (files.Count > 1 && files.SelectMany(SyntaxErrorsOf).ToList() is [_, ..] errors)
            throw DeclarationErrors.Of(errors);

        var (text, lines) = (new StringBuilder(), 0);
        foreach (var file in files)
        {
            var content = file.Text.TrimStart('\uFEFF');
            if (_starts.Count > 0)
            {
                // A directive such as %YAML can only follow the end of a document.
                text.Append(text is [] or [.., '\n'] ? "" : "\n")
                    .Append(Directive().IsMatch(content) ? "...\n" : "---\n");
                lines++;
            }

            _starts.Add((file.Name, lines));
            text.Append(content);
            lines += files.Count == 1 ? 0 : PolicyDocuments.CountLines(content);
        }

        (Files, Text) = (files, text.ToString());
    }

    public IReadOnlyList<ConfigurationFile> Files { get; }

    public string Text { get; }

    /// <summary>Gets what messages call all of them.</summary>
    public string Name => Files is [var only] ? only.Name : $"The set of {Files.Count} files";

    /// <summary>Translates a line of the joined text.</summary>
    public (string File, int Line) Locate(int line)
    {
        var (name, before) = _starts.LastOrDefault(start => start.LinesBefore < line, (Name, LinesBefore: 0));
        return (name, line - before);
    }

    public DeclarationProblem Locate(DeclarationProblem problem)
    {
        var (file, line) = Locate(problem.Line);
        return problem with { File = file, Line = line };
    }

    /// <summary>Names the files in the positions that begin the lines of a node's message.</summary>
    public string Locate(string message) =>
        Position()
            .Replace(message, match =>
                match.Groups["line"] is { Success: true } number
                && Locate(int.Parse(number.Value, CultureInfo.InvariantCulture)) is var (file, line)
                    ? $"{file}:{line}"
                    : Name
            );

    /// <summary>Runs an apply of the joined text, and names the files in its errors and warnings.</summary>
    public async Task<ApplyResponse> LocateAsync(Func<Task<ApplyResponse>> apply)
    {
        try
        {
            var done = await apply();
            return done with { Warnings = done.Warnings?.Select(Locate).ToList() };
        }
        catch (HoldfastException error) when (error.Code is "declaration.invalid" or "policy.invalid")
        {
            var located = Locate(error.Message);
            var message = located == error.Message && Files.Count == 1 ? $"{Name}: {located}" : located;
            throw new HoldfastException(error.Kind, error.Code, message, error.Hint, error);
        }
    }

    private static IEnumerable<DeclarationProblem> SyntaxErrorsOf(ConfigurationFile file)
    {
        var reading = new YamlReading(file.Name);
        reading.Load(file.Text.TrimStart('\uFEFF'));
        return reading.Problems;
    }

    [GeneratedRegex($"(?<=^ *){JoinedName}(?::(?<line>[0-9]{{1,9}}))?(?=:)", RegexOptions.Multiline)]
    private static partial Regex Position();

    [GeneratedRegex(@"\A(?:#.*\n|\r?\n)*%")]
    private static partial Regex Directive();
}
