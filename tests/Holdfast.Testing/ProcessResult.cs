using Xunit;

namespace Holdfast.Testing;

public sealed record ProcessResult(int ExitCode, string Output, string Errors)
{
    /// <summary>Returns the output of a program that must have succeeded.</summary>
    public string Succeeded()
    {
        Assert.True(ExitCode == 0, $"Exit code {ExitCode}:\n{Output}\n{Errors}");
        return Output;
    }

    /// <summary>Asserts that the program failed and wrote a text, such as an error code, to standard error.</summary>
    public void FailedWith(string text) =>
        Assert.True(ExitCode != 0 && Errors.Contains(text), $"Expected {text}, got {ExitCode}:\n{Output}\n{Errors}");
}
