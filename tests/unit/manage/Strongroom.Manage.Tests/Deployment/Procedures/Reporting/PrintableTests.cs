using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Manage.Tests.Deployment.Procedures.Reporting;

public sealed class PrintableTests
{
    [Fact]
    public void Only_visible_ascii_and_spaces_stay() => Assert.Equal("? a~???", Printable.Text("\u001f a~\u007f\u202e\n"));
}
