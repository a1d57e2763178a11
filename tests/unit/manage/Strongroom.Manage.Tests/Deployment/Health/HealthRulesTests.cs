using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;

namespace Strongroom.Manage.Tests.Deployment.Health;

/// <summary>Tests each rule from facts to finding. <see cref="DiagnosisTests"/> tests how findings hide each other.</summary>
public sealed class HealthRulesTests
{
    private static readonly ILookup<string, HealthCase> Cases = HealthCases.List().ToLookup(one => one.Kind.Code);

    public static TheoryData<string> Codes => [.. Cases.Select(same => same.Key)];

    [Fact]
    public void Every_kind_of_finding_has_a_case() =>
        Assert.All(FindingKind.All.Where(kind => kind != FindingKind.Passed), kind =>
            Assert.True(Cases.Contains(kind.Code), $"Add a case for {kind.Code} to {nameof(HealthCases)}.")
        );

    [Theory]
    [MemberData(nameof(Codes))]
    public void Faulty_facts_cause_only_their_finding(string code)
    {
        foreach (var one in Cases[code])
        {
            var found = Diagnose(one.Faulty, one.Kind);

            AssertKinds([one.Kind, one.Always], found);
            if (one.Subject is not null)
            {
                Assert.Equal(one.Subject, Assert.Single(found).Subject);
            }
        }
    }

    [Theory]
    [MemberData(nameof(Codes))]
    public void Nearest_facts_do_not_cause_the_finding(string code) =>
        Assert.All(Cases[code], one => AssertKinds([one.Instead, one.Always], Diagnose(one.Nearest, one.Kind)));

    [Fact]
    public void Tests_that_cases_refer_to_exist()
    {
        foreach (var one in Cases.SelectMany(same => same))
        {
            if (one.CausedIn is { } test)
            {
                var source = File.ReadAllText(Path.Combine(Repository.Folder, "tests", test.File));
                Assert.Contains(test.Text, source, StringComparison.Ordinal);
            }
        }
    }

    // The result has the findings of this kind even if another finding hides them.
    private static Finding[] Diagnose(Func<Layout, HealthFacts> observe, FindingKind kind)
    {
        using var folder = new TemporaryDirectory();
        var findings = observe(new Layout(folder.Path)).Diagnose();
        return [.. findings.AtLeast(Severity.Advice).Union(findings.OfKinds(kind))];
    }

    private static void AssertKinds(FindingKind?[] expected, Finding[] found)
    {
        var kinds = expected.OfType<FindingKind>().ToHashSet();
        var wanted = string.Join(", ", kinds.Select(kind => kind.Code));
        var texts = string.Join('\n', found.Select(finding => $"[{finding.Kind.Code}] {finding.Text}"));
        Assert.True(kinds.SetEquals(found.Select(finding => finding.Kind)), $"Expected [{wanted}], but found:\n{texts}");
    }
}
