module.exports = (suite) => suite.share();
