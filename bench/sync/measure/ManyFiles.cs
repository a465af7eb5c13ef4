namespace Holdfast.Bench.Sync;

/// <summary>Distinct files of up to 400 bytes, 100 to a directory, in five equal subtrees named 0 to 4.</summary>
internal static class ManyFiles
{
    private const int PerDirectory = 100;
    private const int Subtrees = 5;

    public static void Create(string root, int count)
    {
        var random = new Random(1);
        for (var number = 0; number < count; number++)
        {
            var path = PathOf(root, number);
            if (number % PerDirectory == 0)
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, $"{number} {random.GetHexString(random.Next(10, 390))}\n");
        }
    }

    /// <summary>Appends a line to files that are spread evenly over the tree.</summary>
    public static void Edit(string root, int count, int changes)
    {
        for (var change = 0; change < changes; change++)
            File.AppendAllText(PathOf(root, change * (count / changes)), "edited\n");
    }

    private static string PathOf(string root, int number)
    {
        var directory = number / PerDirectory;
        return $"{root}/{directory % Subtrees}/group{directory / 250:00}/directory{directory:0000}/file{number:000000}.txt";
    }
}
