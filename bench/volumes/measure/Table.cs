namespace Holdfast.Bench.Volumes;

internal static class Table
{
    public static void PrintRow(string name, object holdfast, string peer, double? ratio) =>
        Console.WriteLine($"| {name} | {holdfast} | {peer} | {ratio:0.00} |");
}
